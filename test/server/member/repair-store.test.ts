// What a repair writes to the member's log, on real files. A failure means that a repaired member
// may vote twice in a term, or has lost entries that it acknowledged.

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { PROCESS_SCHEDULER } from '../../../lib/process/scheduler.ts';
import { readOwnLog, replaceStore } from '../../../server/member/disk/repair-store.ts';
import { dataPaths } from '../../../server/storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../../server/storage/node-file-system.ts';
import { Wal } from '../../../server/storage/wal/wal.ts';
import { CONF_STATE, entriesOf, METADATA } from '../storage/wal/support.ts';

/** The member has entries 1 to 5 of term 2, and has voted in term 3. */
const OWN = { term: 3, vote: 7n, commit: 3 };

async function repairFrom(index: number, term: number) {
  const paths = dataPaths(mkdtempSync(join(tmpdir(), 'repair-')));
  onTestFinished(() => rmSync(paths.dataDir, { recursive: true }));
  mkdirSync(paths.snap, { recursive: true });
  await new Promise((resolve, onFatal) => {
    const wal = Wal.create(paths.wal, METADATA, { onFatal, fillAhead: false });
    wal.append(entriesOf(1, 5, 10, 2), OWN, true);
    wal.close(resolve);
  });
  const snapshot = { data: new Uint8Array(1), metadata: { index, term, confState: CONF_STATE } };
  const done = async () => undefined;
  const store = {
    paths,
    logger: SILENT_LOGGER,
    scheduler: PROCESS_SCHEDULER,
    peers: { copy: async () => ({ snapshot, database: [] }), close: done },
    directory: {
      fileSystem: NODE_FILE_SYSTEM,
      readRecord: () => ({ failures: 1 }),
      download: done,
      swapIn: done,
      discard: done,
    },
  };
  await replaceStore(store, 'http://peer', () => undefined);
  const { start, contents } = readOwnLog(store);
  return { ...contents.hardState, start: start.index, entries: contents.entries.length };
}

it.each([
  ['within the log changes nothing', 4, 2, { ...OWN, start: 0, entries: 5 }],
  ['of an earlier term keeps the vote', 9, 2, { ...OWN, commit: 9, start: 9, entries: 0 }],
  ['of the same term keeps the vote', 9, 3, { ...OWN, commit: 9, start: 9, entries: 0 }],
  ['of a later term has no vote', 9, 4, { term: 4, vote: 0n, commit: 9, start: 9, entries: 0 }],
  ['that conflicts replaces the entries', 4, 3, { ...OWN, commit: 4, start: 4, entries: 0 }],
])('a copy %s', async (_, index, term, expected) => {
  expect(await repairFrom(index, term)).toEqual(expected);
});

it('refuses a copy that conflicts with a committed entry', async () => {
  await expect(repairFrom(3, 3)).rejects.toThrow('conflicts with a committed entry');
});
