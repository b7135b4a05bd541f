// Goal: a store that cannot be opened says so in one clear error of the right kind, and nothing is
// removed. Method: a second open, files broken in several ways. A failure means a user would see a
// native error or lose data.

import { appendFile, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const GENERATION = '0000000000000001';

function open(directory: string): Promise<RocksBackend> {
  return RocksBackend.open({ directory, logger: SILENT_LOGGER });
}

async function closedStore(): Promise<string> {
  const directory = await temporaryDirectory();
  const store = await openStore(directory);
  store.putRevision(2, 0, false, new Uint8Array(9));
  store.commit();
  await store.close();
  return directory;
}

async function manifestOf(directory: string): Promise<string> {
  const name = await readFile(path.join(directory, GENERATION, 'CURRENT'), 'latin1');
  return path.join(directory, GENERATION, name.trim());
}

describe('opening a store', () => {
  it('that is open already', async () => {
    const directory = await temporaryDirectory();
    const store = await openStore(directory);
    await expect(open(directory)).rejects.toMatchObject({
      name: 'StoreOpenError',
      failure: 'locked',
      message: `data directory ${directory} is used by another process`,
    });
    store.putRevision(2, 0, false, new Uint8Array(9));
    store.commit();
  });

  it('whose CURRENT names nothing', async () => {
    const directory = await closedStore();
    await writeFile(path.join(directory, 'CURRENT'), 'nonsense');
    await expect(open(directory)).rejects.toMatchObject({ failure: 'unreadable' });
    expect(await readdir(directory)).toContain(GENERATION);
  });

  it('whose CURRENT is gone', async () => {
    const directory = await closedStore();
    const store = await openStore(directory);
    await store.defragment();
    await store.close();
    await rm(path.join(directory, 'CURRENT'));
    await expect(open(directory)).rejects.toMatchObject({ failure: 'unreadable' });
    expect(await readdir(directory)).toEqual(['0000000000000002']);
  });

  it('whose database is broken', async () => {
    const directory = await closedStore();
    const generation = path.join(directory, GENERATION);
    for (const name of await readdir(generation)) {
      if (name.startsWith('MANIFEST')) await truncate(path.join(generation, name), 10);
    }
    await expect(open(directory)).rejects.toMatchObject({
      name: 'StoreOpenError',
      failure: 'unreadable',
      message: expect.stringContaining(`the store in ${directory} cannot be opened: `),
    });
  });

  it.each([
    ['first', (rest: number) => [Buffer.alloc(rest), Buffer.alloc(90, 7)]],
    ['second', (rest: number) => [Buffer.alloc(rest, 1), Buffer.alloc(300)]],
  ])('whose last edit of the manifest lacks its %s sector', async (_, torn) => {
    const directory = await closedStore();
    const file = await manifestOf(directory);
    await appendFile(file, Buffer.concat(torn(512 - ((await stat(file)).size % 512))));
    const store = await openStore(directory);
    expect(store.getRevision(2, 0)).toHaveLength(9);
  });

  it('whose manifest has a hole in an edit that took effect', async () => {
    const directory = await closedStore();
    // This opening moves the write to a table, and deletes its log.
    const store = await openStore(directory);
    store.putRevision(3, 0, false, new Uint8Array(9));
    store.commit();
    await store.close();
    const file = await manifestOf(directory);
    const edits = await readFile(file);
    await writeFile(file, Buffer.concat([edits.fill(0, 100), Buffer.alloc(1024), Buffer.of(1)]));
    await expect(open(directory)).rejects.toMatchObject({ failure: 'unreadable' });
    expect((await readdir(path.dirname(file))).join()).toContain('.sst');
  });

  it('whose directory is a file', async () => {
    const file = path.join(await temporaryDirectory(), 'file');
    await writeFile(file, '');
    await expect(open(file)).rejects.toMatchObject({ name: 'StoreOpenError' });
  });
});
