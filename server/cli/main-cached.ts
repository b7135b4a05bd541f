// Starts the bundled server from the code that the build has compiled (scripts/precompile.ts). A
// member writes no cache itself, because its exit must not wait for a disk.
import { join } from 'node:path';
import { loadCached } from '../../lib/process/cached-loader.ts';

loadCached(join(import.meta.dirname, 'etcd-main.cjs'), () => undefined);
