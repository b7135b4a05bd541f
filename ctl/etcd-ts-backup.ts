// Starts etcd-ts-backup, which saves snapshots to a bucket and restores members from them. It is
// run manually and by the operator.

import { runWithStoreAddon } from './store-program.ts';

runWithStoreAddon(async () => (await import('./backup/program.ts')).BACKUP);
