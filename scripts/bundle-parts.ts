// Owns the last step of `npm run build`: what starts faster, or is much smaller, as a bundle, in the
// place of its compiled module, where launchers, the npm package and the image find it. Bundles are
// made of the sources: the compiler does not write a module again when only its imports changed.
import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { bundle } from './bundle.ts';
import {
  ADDON_ENTRY,
  bundleCommonJs,
  ETCDCTL_ENTRIES,
  SERVER_ENTRY,
  WORKER_ENTRIES,
} from './bundle-commonjs.ts';
import { bundleConsole } from './bundle-console.ts';
import { checkImports, scriptsIn } from './check-imports.ts';
import { lockedPackages, productionPackages } from './image/production-packages.ts';

const root = resolve(import.meta.dirname, '../..');

await bundle({ input: join(root, 'ctl/etcdctl.ts'), directory: join(root, 'dist/ctl') });
// With what it uses of the client for S3, whose packages are then needed by nobody who runs it.
await bundle({
  input: join(root, 'lib/bucket/s3-bucket.ts'),
  directory: join(root, 'dist/lib/bucket'),
});
await bundleConsole(root);

// What bin/etcd and bin/etcdctl start. Each is bundled by itself, which splits it into fewer files.
const directory = join(root, 'dist/bundle');
rmSync(directory, { recursive: true, force: true });
await bundleCommonJs(WORKER_ENTRIES, { directory, minify: false });
await bundleCommonJs(SERVER_ENTRY, { directory, minify: false });
await bundleCommonJs(ADDON_ENTRY, { directory, minify: false });
await bundleCommonJs(ETCDCTL_ENTRIES, { directory, minify: true });

// The image, and a checkout installed with --omit=dev, have no development dependencies.
const installed = new Set(productionPackages(lockedPackages(root)));
checkImports({
  name: 'an installation without development dependencies',
  scripts: scriptsIn(directory),
  hasFile: existsSync,
  hasPackage: (name) => installed.has(`node_modules/${name}`),
});
