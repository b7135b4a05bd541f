// The process of upgrade.test.ts. It fills a store of the old layout, converts it while it goes on
// writing and deleting, and is killed after so many more commits. It prints the last commit.

import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { commit } from './long-run.ts';
import { createOldStore } from './old-layout.ts';

const [, , directory = '', commits = ''] = process.argv;
await createOldStore(directory, new Uint8Array(0));
const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
store.deleteRevision(2, 0, false);
let n = 0;
while (n < 2000) commit(store, ++n);
void store.defragment();
for (let i = 0; i < Number(commits) && store.hasOldLayout; i++) {
  await sleep(0);
  commit(store, ++n);
}
writeSync(1, `${n}`);
process.kill(process.pid, 'SIGKILL');
