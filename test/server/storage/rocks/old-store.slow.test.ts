// Goal: a store survives thousands of starts, and the compactions that RocksDB begins by itself for
// old tables. Method: real stores, with a second in place of RocksDB's 30 days.
// A failure means files that pile up, or a store that no longer opens.
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import {
  canCallPrebuilt,
  prebuiltCalls,
} from '../../../../server/storage/rocks/generations/prebuilt-calls.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { until } from '../../../support/until.ts';
import { contentOf } from './store-content.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const STARTS = process.env['CI_FULL'] === '1' ? 2000 : 200;

it('keeps few files through many starts', async () => {
  const directory = await temporaryDirectory();
  for (let main = 2; main < STARTS + 2; main++) {
    const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER });
    store.putRevision(main, 0, false, Buffer.from('value'));
    if (main > 2) store.deleteRevision(main - 1, 0, false);
    store.commit();
    await store.close();
  }
  expect(contentOf(await openStore(directory))).toHaveLength(1);
  await expect
    .poll(() => readdirSync(directory, { recursive: true }).length, { timeout: 30_000 })
    .toBeLessThan(40);
});

it.runIf(canCallPrebuilt())('opens after a periodic compaction', async () => {
  const directory = await temporaryDirectory();
  const store = await openStore(directory);
  for (let main = 2; main < 100; main++) store.putRevision(main, 0, false, Buffer.alloc(999, main));
  store.commit();
  const [content, { handle, path }] = [contentOf(store), store.liveGeneration];
  const column = prebuiltCalls(handle, 'default');
  await column.flush();
  const table = await until('a table', () =>
    readdirSync(path).find((name) => name.endsWith('.sst')),
  );
  await until('the table is rewritten', async () => {
    // RocksDB looks for old tables whenever its files or options change.
    await column.setOptions('ttl=1;periodic_compaction_seconds=1');
    return !readdirSync(path).includes(table);
  });
  await store.close();
  expect(contentOf(await openStore(directory))).toEqual(content);
});
