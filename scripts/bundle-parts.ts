// Owns the last step of `npm run build`: what starts faster, or is much smaller, as a bundle, in the
// place of its compiled module, where launchers, the npm package and the image find it. Bundles are
// made of the sources: the compiler does not write a module again when only its imports changed.
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { bundle } from './bundle.ts';
import {
  bundleCommonJs,
  ETCDCTL_ENTRIES,
  SERVER_ENTRY,
  WORKER_ENTRIES,
} from './bundle-commonjs.ts';
import { bundleConsole } from './bundle-console.ts';

const root = resolve(import.meta.dirname, '../..');

await bundle({ input: join(root, 'ctl/etcdctl.ts'), directory: join(root, 'dist/ctl') });
// With what it uses of the client for S3, whose packages are then needed by nobody who runs it.
await bundle({ input: join(root, 'bucket/s3-bucket.ts'), directory: join(root, 'dist/bucket') });
await bundleConsole(root);

// What bin/etcd and bin/etcdctl start. Each is bundled by itself, which splits it into fewer files.
const directory = join(root, 'dist/bundle');
rmSync(directory, { recursive: true, force: true });
await bundleCommonJs(WORKER_ENTRIES, { directory, minify: false });
await bundleCommonJs(SERVER_ENTRY, { directory, minify: false });
await bundleCommonJs(ETCDCTL_ENTRIES, { directory, minify: true });
