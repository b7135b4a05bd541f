// `npm run package`: assembles the npm package in dist/package. See docs/package.md.
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { checkImports, scriptsIn } from './check-imports.ts';
import { writeCode } from './package/code.ts';
import { licensesOf } from './package/licenses.ts';
import { isDeclared, publishedManifest } from './package/manifest.ts';
import { installTools } from './package/tools.ts';
import { writeTypes } from './package/types.ts';

const COPIED = ['bin', 'dist/console', 'README.md', 'LICENSE'];

const target = resolve('dist/package');
installTools();
rmSync(target, { recursive: true, force: true });
const bundled = await writeCode(join(target, 'dist/bundle'));
await writeTypes(join(target, 'dist/bundle'));
for (const path of COPIED) cpSync(path, join(target, path), { recursive: true });
writeFileSync(join(target, 'THIRD-PARTY-LICENSES'), licensesOf(bundled));
writeFileSync(join(target, 'package.json'), JSON.stringify(publishedManifest(), undefined, 2));
checkImports({
  name: 'the npm package',
  scripts: scriptsIn(target),
  hasFile: existsSync,
  hasPackage: isDeclared,
});
