// Starts etcdutl.

import { runWithStoreAddon } from './store-program.ts';

runWithStoreAddon(async () => (await import('./utl/program.ts')).ETCDUTL);
