// Goal: a base is a snapshot with its hash, and never fills the disk. Method: a real store, and a
// free space that the test chooses. A failure means an unusable backup, or a full disk.

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { packBase } from '../../../server/archive/packed-base.ts';
import { SnapshotExports } from '../../../server/storage/snapshot-export.ts';
import { openStore, temporaryDirectory } from '../storage/rocks/temporary-store.ts';

async function pack(isCompressed: boolean, freeBytes: number[]) {
  const store = await openStore();
  for (let main = 2; main < 3000; main++)
    store.putRevision(main, 0, false, Buffer.alloc(1000, main));
  store.commit();
  const exported = await new SnapshotExports({ store, logger: SILENT_LOGGER }).stream('client')
    .opened;
  const path = `${await temporaryDirectory()}/base`;
  const options = { path, isCompressed, freeBytes: async () => freeBytes.shift() ?? 0 };
  return { store, path, exported, packing: packBase(exported, options) };
}

it.each([false, true])('ends with its hash, compressed: %s', async (isCompressed) => {
  const { store, path, exported, packing } = await pack(isCompressed, isCompressed ? [] : [1e9]);
  const packed = await packing;
  const file = readFileSync(path);
  const bytes = isCompressed ? gunzipSync(file) : file;
  const hash = createHash('sha256').update(bytes.subarray(0, exported.totalBytes)).digest();
  expect([packed.sizeBytes, bytes.subarray(exported.totalBytes)]).toEqual([file.length, hash]);
  await packed.close();
  expect([existsSync(path), store.openReadCount()]).toEqual([false, 0]);
});

it.each([
  ['has no room for it', [1e6], 'not enough disk space for a snapshot'],
  ['fills meanwhile', [1e9, -1], 'the disk is nearly full'],
])('leaves nothing on a disk that %s', async (_, freeBytes, message) => {
  const { store, path, packing } = await pack(false, freeBytes);
  await expect(packing).rejects.toThrow(message);
  expect([existsSync(path), store.openReadCount()]).toEqual([false, 0]);
});
