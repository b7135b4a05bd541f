// The store on a file system that behaves like sshfs: a deleted name leaves a link count of 0, and
// each name has its own cached size. A failure means that live tables are truncated, or that a
// sent store lacks its last writes.

import { appendFileSync, linkSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { linkFiles } from '../../../../server/storage/rocks/transfer/links.ts';
import {
  RELEASE_PIECE_BYTES,
  removeInPieces,
  SpaceRelease,
} from '../../../../server/storage/rocks/writeback/space-release.ts';
import { temporaryDirectory } from './temporary-store.ts';

const [EXT4, FUSE] = [0xef53, 0x65735546];
const LARGE = 3 * RELEASE_PIECE_BYTES;
const mount = vi.hoisted(() => ({ type: 0, closeCount: 0, sizes: new Map<string, number>() }));

vi.mock('node:fs/promises', async (original) => {
  const real = await original();
  return {
    ...real,
    statfs: async (path) => ({ ...(await real.statfs(path)), type: mount.type }),
    link: async (from, to) => {
      await real.link(from, to);
      mount.sizes.set(to, (await real.stat(to)).size);
    },
    open: async (...args) => {
      const file = await real.open(...args);
      const [stat, close] = [file.stat.bind(file), file.close.bind(file)];
      file.stat = async () => ({ ...(await stat()), nlink: 0 });
      file.close = () => close().then(() => void mount.closeCount++);
      return file;
    },
  };
});

vi.mock('node:fs', async (original) => {
  const real = await original();
  return {
    ...real,
    statSync: (path, options) =>
      mount.sizes.has(path) ? { size: mount.sizes.get(path) } : real.statSync(path, options),
    rmSync: (path, options) => {
      mount.sizes.delete(path);
      real.rmSync(path, options);
    },
  };
});

const AT_ONCE = { whenCommitted: async () => undefined, onView: () => undefined };
let live: string;
let copy: string;

beforeEach(async () => {
  const root = await temporaryDirectory();
  [live, copy] = [join(root, 'live'), join(root, 'copy')];
  for (const directory of [live, copy]) mkdirSync(directory);
  writeFileSync(join(live, 'CURRENT'), 'MANIFEST-000001\n');
  for (const name of ['MANIFEST-000001', '000002.sst', '000003.log'])
    writeFileSync(join(live, name), 'a');
  await truncate(join(live, '000002.sst'), LARGE);
  Object.assign(mount, { type: EXT4, closeCount: 0 });
});

function tableBytesIn(directory: string): number {
  mount.sizes.clear();
  return statSync(join(directory, '000002.sst')).size;
}

it.each(['live', 'copy'])('removing the %s directory spares the linked tables', async (name) => {
  await linkFiles(live, copy, AT_ONCE);
  await removeInPieces(name === 'live' ? live : copy, new AbortController().signal);
  expect(tableBytesIn(name === 'live' ? copy : live)).toBe(LARGE);
});

it('a table that RocksDB deletes during a transfer stays whole', async () => {
  const space = new SpaceRelease(live, () => false);
  await space.poll();
  await linkFiles(live, copy, AT_ONCE);
  rmSync(join(live, '000002.sst'));
  await space.poll();
  await expect.poll(() => mount.closeCount).toBe(1);
  await space.close();
  expect(tableBytesIn(copy)).toBe(LARGE);
});

it("another program's link stays whole on a FUSE file system", async () => {
  mount.type = FUSE;
  linkSync(join(live, '000002.sst'), join(copy, '000002.sst'));
  await removeInPieces(live, new AbortController().signal);
  expect(tableBytesIn(copy)).toBe(LARGE);
});

it('captures a file that has grown since it was linked with its present size', async () => {
  const whenCommitted = async () => appendFileSync(join(live, '000002.sst'), 'more');
  const files = await linkFiles(live, copy, { ...AT_ONCE, whenCommitted });
  expect(files).toContainEqual({ name: '000002.sst', sizeBytes: LARGE + 4 });
  expect(statSync(join(copy, '000002.sst')).size).toBe(LARGE + 4);
});
