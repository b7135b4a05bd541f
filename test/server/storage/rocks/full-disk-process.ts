// The process of full-disk.test.ts. It fills a store, leaves 30 MB of its disk free, tries to
// defragment, writes 8 MB more, and prints what happened as JSON.

import { randomBytes } from 'node:crypto';
import { statfsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { writeOut } from '../../../../lib/process/output.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { allRevisions } from '../../../support/all-revisions.ts';

const MB = 1e6;
const [, , disk = ''] = process.argv;
const options = { directory: path.join(disk, 'rocks'), logger: SILENT_LOGGER };
let store = await RocksBackend.open(options);
let main = 1;

async function write(megabytes: number) {
  for (let i = 0; i < 2 * megabytes; i++) {
    store.putRevision(++main, 0, false, randomBytes(MB / 2));
    store.commit();
    await store.sync();
    while (store.liveGeneration.state.isBehind()) await sleep(5);
  }
}

await write(60);
const { bavail, bsize } = statfsSync(disk);
writeFileSync(path.join(disk, 'other'), new Uint8Array(bavail * bsize - 30 * MB));
const failure = await store.rewrite().catch((error: Error) => error.message);
await write(8);
await store.close();
store = await RocksBackend.open(options);
const recordCount = allRevisions(store, 0, main).length;
await store.close();
writeOut(JSON.stringify({ failure, recordCount }));
