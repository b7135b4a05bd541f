// Goal: a defragmentation removes every deleted record from the files, and takes bounded room.
// Method: a marked value is deleted from real stores, whose files are then searched. A failure
// means a leaked secret that stays on the disk, or a size that promises space which is not free.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { canCompact } from '../../../../server/storage/rocks/generations/native-compaction.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { LinkedFiles } from '../../../../server/storage/rocks/snapshots/linked-files.ts';
import { until } from '../../../support/until.ts';
import { contentOf } from './store-content.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const noise = (i, outputLength) => createHash('shake256', { outputLength }).update(`${i}`).digest();
/** It does not compress, so it would be found in any table. */
const SECRET = noise('secret', 40);
const USER = Buffer.from('user');
const COUNT = 3000;

/** A store of 36 MB in many tables. Its secret is a record, and the password hash of a user. */
async function filledStore(secretMain = 300) {
  const directory = await temporaryDirectory();
  const store = await RocksBackend.open({ directory, logger: SILENT_LOGGER, flushBytes: 4 << 20 });
  onTestFinished(() => store.close());
  store.put('authUsers', USER, SECRET);
  for (let main = 2; main < COUNT; main++) {
    store.putRevision(main, 0, false, main === secretMain ? SECRET : noise(main, 12_000));
    if (main % 20 === 0) store.commit();
    while (store.liveGeneration.state.isBehind()) await setImmediate();
  }
  store.commit();
  return { store, directory };
}

function remove(store, isRemoved) {
  store.delete('authUsers', USER);
  for (let main = 2; main < COUNT; main++)
    if (isRemoved(main)) store.deleteRevision(main, 0, false);
  store.commit();
}

const holders = (directory) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => `${parentPath}/${name}`)
    .filter((file) => readFileSync(file, { flag: 'a+' }).includes(SECRET));

it.each([300, COUNT - 1])('erases the one deleted record %i by a copy', async (secretMain) => {
  const { store, directory } = await filledStore(secretMain);
  remove(store, (main) => main === secretMain);
  await store.defragment();
  expect(holders(directory)).toEqual([]);
  expect(store.garbage.sizeBytes).toBe(0);
});

describe.runIf(canCompact())('in place', () => {
  it.each([300, COUNT - 1])('erases the one deleted record %i', async (secretMain) => {
    const { store, directory } = await filledStore(secretMain);
    const { path } = store.liveGeneration;
    remove(store, (main) => main === secretMain);
    const content = contentOf(store);
    await store.garbage.remove();
    expect([holders(directory), store.liveGeneration.path]).toEqual([[], path]);
    await store.close();
    expect(contentOf(await openStore(directory))).toHaveLength(content.length);
  });

  it('frees the space of deletions that are spread evenly, without writers', async () => {
    const { store } = await filledStore();
    remove(store, (main) => main % 3 === 0);
    expect(store.garbage.sizeBytes).toBeGreaterThan(11e6);
    await store.garbage.remove();
    const { path } = store.liveGeneration;
    const files = readdirSync(path).map((it) =>
      statSync(`${path}/${it}`, { throwIfNoEntry: false }),
    );
    const fileBytes = files.reduce((sum, file) => sum + (file?.size ?? 0), 0);
    expect(fileBytes).toBeLessThan(1.03 * store.sizeInUseBytes());
    expect(store.garbage.sizeBytes).toBe(0);
    const options = readdirSync(store.liveGeneration.path).findLast((name) => /^OPT/.test(name));
    const text = readFileSync(`${store.liveGeneration.path}/${options}`, 'utf8');
    expect(text).toContain(`max_compaction_bytes=${16 << 20}\n`);
    expect(text).toContain(`max_dict_buffer_bytes=${4 << 20};`);
  });

  it('counts what is deleted meanwhile as garbage', async () => {
    const { store } = await filledStore();
    const removing = store.garbage.remove();
    await setImmediate();
    remove(store, (main) => main < 100);
    await removing;
    expect(store.garbage.sizeBytes).toBeGreaterThan(1e6);
  });

  it('sends a peer no deleted record, and no files while a view keeps old ones', async () => {
    const { store, directory } = await filledStore();
    await store.garbage.remove();
    const view = store.openView();
    remove(store, (main) => main === 300);
    const link = () => LinkedFiles.open({ store, onView: () => undefined });
    await expect(link()).rejects.toThrow('still hold deleted records');
    await view.close();
    await until('RocksDB deletes the old files', () => !store.garbage.hasStaleFiles);
    const linked = await link();
    expect(holders(directory)).toEqual([]);
    await linked.close();
  });

  // The meta column of a large store takes several steps, and old tables follow the new ones.
  it('rewrites all tables of a large meta column, so that a peer gets the files', async () => {
    const store = await openStore(await temporaryDirectory());
    for (const count of [2000, 1000]) {
      for (let i = 0; i < count; i++) {
        store.put('authUsers', Buffer.from(`${10_000 + i}`), noise(count + i, 5000));
        if (i % 100 === 99) store.commit();
      }
      await store.garbage.remove();
    }
    expect(store.garbage.hasStaleFiles).toBe(false);
    await (await LinkedFiles.open({ store, onView: () => undefined })).close();
  });

  it('ends when the store is closed, which opens whole afterwards', async () => {
    const { store, directory } = await filledStore();
    remove(store, (main) => main % 3 === 0);
    const { length } = contentOf(store);
    const ended = expect(store.garbage.remove()).rejects.toThrow('the store is closing');
    await setImmediate();
    await store.close();
    await ended;
    const again = await openStore(directory);
    expect(contentOf(again)).toHaveLength(length);
    expect(again.garbage.sizeBytes).toBeGreaterThan(0);
  });
});
