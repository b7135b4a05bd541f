// The process that the damage test takes its store from: several tables and logs, a sync, more
// commits, SIGKILL. Prints how many commits were synced and how many there are.

import { writeSync } from 'node:fs';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { commit } from './long-run.ts';

/** Before the first end, up to the sync, after it: a log holds some 2800. */
const COMMITS = [300, 7000, 7000];

const [, , directory = ''] = process.argv;
let store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
let n = 0;

function write(count: number): void {
  for (let i = 0; i < count; i++) commit(store, ++n);
}

const [closed = 0, synced = 0, later = 0] = COMMITS;
write(closed);
await store.close();
// Opening it again makes tables of the logs.
store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
write(synced);
await store.sync();
const syncedCount = n;
write(later);
writeSync(1, `${syncedCount} ${n}\n`);
process.kill(process.pid, 'SIGKILL');
