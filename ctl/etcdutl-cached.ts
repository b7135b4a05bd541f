// Starts the bundled etcdutl through the code cache.
import { join } from 'node:path';
import { loadCached } from '../lib/process/cached-loader.ts';

loadCached(join(import.meta.dirname, 'etcdutl.cjs'));
