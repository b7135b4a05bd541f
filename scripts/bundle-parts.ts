// The last step of `npm run build`. It replaces compiled modules with bundles where those start
// faster or are much smaller, at the paths that launchers, the npm package and the image use. It
// bundles the sources, because the compiler does not rewrite a module when only its imports change.
import { existsSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { bundle } from './bundle.ts';
import {
  ADDON_ENTRY,
  bundleCommonJs,
  ETCDCTL_ENTRIES,
  ETCDUTL_ENTRIES,
  PRECOMPILED_SERVER_ENTRIES,
  WORKER_ENTRIES,
} from './bundle-commonjs.ts';
import { bundleConsole } from './bundle-console.ts';
import { checkImports, scriptsIn } from './check-imports.ts';
import { lockedPackages, productionPackages } from './image/production-packages.ts';
import { precompileServer } from './precompile.ts';

const root = resolve(import.meta.dirname, '../..');

await bundle({ input: join(root, 'ctl/etcdctl.ts'), directory: join(root, 'dist/ctl') });
// Each includes the parts of its packages that it uses, so those are not needed at run time.
for (const module of ['lib/bucket/s3-bucket', 'lib/bucket/azure-bucket', 'lib/age/age-library']) {
  await bundle({
    input: join(root, `${module}.ts`),
    directory: join(root, 'dist', dirname(module)),
  });
}
await bundleConsole(root);

// The entry points of the launchers in bin/. Bundling them separately produces fewer files.
const directory = join(root, 'dist/bundle');
rmSync(directory, { recursive: true, force: true });
await bundleCommonJs(WORKER_ENTRIES, { directory, minify: false });
await bundleCommonJs(PRECOMPILED_SERVER_ENTRIES, { directory, minify: false });
precompileServer(process.execPath, directory, directory);
await bundleCommonJs(ADDON_ENTRY, { directory, minify: false });
await bundleCommonJs(ETCDCTL_ENTRIES, { directory, minify: true });
await bundleCommonJs(ETCDUTL_ENTRIES, { directory, minify: true });

// The image, and a checkout installed with --omit=dev, have no development dependencies.
const installed = new Set(productionPackages(lockedPackages(root)));
checkImports({
  name: 'an installation without development dependencies',
  scripts: scriptsIn(directory),
  hasFile: existsSync,
  hasPackage: (name) => installed.has(`node_modules/${name}`),
});
