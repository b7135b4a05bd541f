// Owns building the console's page: one script, and the static files beside it.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';

const BUNDLED_PACKAGES = ['preact', 'diff'];

export async function bundleConsole(root: string): Promise<void> {
  const dir = join(root, 'dist/console');
  await build({
    input: join(root, 'console/main.tsx'),
    tsconfig: join(root, 'console/tsconfig.json'),
    platform: 'browser',
    output: { dir, format: 'esm', minify: true },
  });
  cpSync(join(root, 'console/static'), dir, { recursive: true });
  const licenses = BUNDLED_PACKAGES.map(
    (name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`,
  );
  writeFileSync(join(dir, 'licenses.txt'), licenses.join('\n\n'));
}
