// Owns the last step of `npm run build`: what starts faster, or is much smaller, as a bundle, in the
// place of its compiled module, where launchers, the npm package and the image find it. Bundles are
// made of the sources: the compiler does not write a module again when only its imports changed.
import { join, resolve } from 'node:path';
import { bundle } from './bundle.ts';
import { bundleConsole } from './bundle-console.ts';

const root = resolve(import.meta.dirname, '../..');

await bundle({ input: join(root, 'ctl/etcdctl.ts'), directory: join(root, 'dist/ctl') });
// With what it uses of the client for S3, whose packages are then needed by nobody who runs it.
await bundle({ input: join(root, 'bucket/s3-bucket.ts'), directory: join(root, 'dist/bucket') });
await bundleConsole(root);
