// The process of snapshot-thread.slow.test.ts: there the sources can be loaded by threads too,
// which the test runner cannot offer. It does what its argument says and prints one line of JSON.

import { writeFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { writeOut } from '../../../../lib/process/output.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import {
  SnapshotReader,
  type ViewOptions,
} from '../../../../server/storage/rocks/snapshots/snapshot-thread.ts';

const [, , directory = '', file = '', mode = '', valueBytes = ''] = process.argv;
const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
let main = 1;

function write(): void {
  main += 1;
  store.putRevision(main, 0, false, new Uint8Array(Number(valueBytes)).fill(main));
  if (main > 5000) store.deleteRevision(main - 4000, 0, false);
  store.put('meta', Buffer.from('counter'), Buffer.from(String(main)));
}

while (main < 10_000) {
  write();
  if (main % 100 === 0) store.commit();
}

let isRunning = true;
let viewMain = 0;
let turns = 0;
let threadCount = 0;
process.on('worker', () => threadCount++);
let defragmenting: Promise<void> | undefined;

async function writeMeanwhile(): Promise<void> {
  while (isRunning) {
    write();
    // Now and then a batch stays open over a turn: the view must wait for its commit.
    if (turns % 3 === 0) await setImmediate();
    store.commit();
    turns += 1;
    await setImmediate();
  }
}

async function save(options: ViewOptions): Promise<void> {
  const reader = await SnapshotReader.open(options, false);
  await writeFile(file, reader.chunks()).finally(() => reader.close());
}

async function run(): Promise<object> {
  await save({
    store,
    onView: () => {
      viewMain = main;
      if (mode === 'close') void store.close();
      if (mode === 'defragment') defragmenting = store.rewrite();
    },
  });
  return { viewMain };
}

/** An abort while the thread starts, or once it writes. */
async function runAborted(): Promise<object> {
  const abort = new AbortController();
  const end = (): void => abort.abort(new Error('nobody wants it'));
  const onView = (): void => {
    viewMain = main;
    if (mode === 'abort') end();
  };
  const written = save({ store, onView, signal: abort.signal });
  if (mode === 'abortEarly') end();
  const error = await written.then(
    () => undefined,
    (cause: unknown) => String(cause),
  );
  await setImmediate();
  return { error, viewMain, openReadCount: store.openReadCount() };
}

const writer = mode === 'close' ? undefined : writeMeanwhile();
const result = await (mode.startsWith('abort') ? runAborted() : run()).catch((error: Error) => ({
  error: `${error.name}: ${error.message}`,
}));
isRunning = false;
await writer;
await defragmenting;
await store.close();
writeOut(`${JSON.stringify({ ...result, turns, threadCount })}\n`);
