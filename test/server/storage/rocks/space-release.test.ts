// Deleted files shrink in steps, and no file that anyone still needs does. The test's own
// descriptors show what happened to a file that has no name.

import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  RELEASE_PIECE_BYTES,
  removeInPieces,
  SpaceRelease,
} from '../../../../server/storage/rocks/writeback/space-release.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const LARGE = 3 * RELEASE_PIECE_BYTES;

function largeFiles(directory, names) {
  const fds = names.map((name) => openSync(join(directory, name), 'w'));
  for (const fd of fds) {
    ftruncateSync(fd, LARGE);
    onTestFinished(() => closeSync(fd));
  }
  return () => fds.map((fd) => fstatSync(fd).size);
}

it('shrinks a deleted file, unless it is in use or has another link', async () => {
  const directory = await temporaryDirectory();
  const sizes = largeFiles(directory, ['1.sst', '2.sst', '3.sst', '4.log']);
  const space = new SpaceRelease(directory, (name) => name === '2.sst');
  await space.poll();
  linkSync(join(directory, '3.sst'), join(directory, 'backup'));
  for (const name of ['2.sst', '3.sst', '4.log']) rmSync(join(directory, name));
  await space.poll();
  await expect.poll(() => sizes()[3]).toBe(RELEASE_PIECE_BYTES);
  await space.close();
  expect(sizes()).toEqual([LARGE, LARGE, LARGE, RELEASE_PIECE_BYTES]);
});

it('looks at a small file again only if it may still grow', async () => {
  const directory = await temporaryDirectory();
  const names = ['1.sst', '2.sst', '3.log'];
  for (const name of names) writeFileSync(join(directory, name), '');
  for (const name of ['1.sst', '3.log']) utimesSync(join(directory, name), 1, 1);
  const space = new SpaceRelease(directory, () => false);
  await space.poll();
  const sizes = largeFiles(directory, names);
  await space.poll();
  for (const name of names) rmSync(join(directory, name));
  await space.poll();
  await expect.poll(() => sizes().slice(1)).toEqual([RELEASE_PIECE_BYTES, RELEASE_PIECE_BYTES]);
  await space.close();
  expect(sizes()[0]).toBe(LARGE);
});

it.each([
  ['in steps', new AbortController().signal, RELEASE_PIECE_BYTES],
  ['at once after an abort', AbortSignal.abort(), LARGE],
])('removes a directory %s, and spares a linked copy', async (_, signal, lastSize) => {
  const root = await temporaryDirectory();
  const directory = join(root, 'old');
  mkdirSync(directory);
  const sizes = largeFiles(directory, ['1.sst', '2.sst']);
  linkSync(join(directory, '2.sst'), join(root, 'backup'));
  await removeInPieces(directory, signal);
  expect([existsSync(directory), ...sizes()]).toEqual([false, lastSize, LARGE]);
});

it('spares the target of a symbolic link', async () => {
  const root = await temporaryDirectory();
  const sizes = largeFiles(root, ['elsewhere']);
  mkdirSync(join(root, 'old'));
  symlinkSync(join(root, 'elsewhere'), join(root, 'old/1.sst'));
  await removeInPieces(join(root, 'old'), new AbortController().signal);
  expect(sizes()).toEqual([LARGE]);
});

function openCount(file) {
  return readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith(file);
    } catch {
      return false;
    }
  }).length;
}

it.runIf(process.platform === 'linux')(
  'keeps serving from a table that someone has deleted',
  async () => {
    const store = await openStore();
    const { path } = store.liveGeneration;
    for (let main = 2; main < 72; main++) {
      store.putRevision(main, 0, false, new Uint8Array(2 ** 20).fill(main));
      store.commit();
    }
    const wait = { timeout: 20_000 };
    const large = () => readdirSync(path).filter((name) => statSync(join(path, name)).size > 50e6);
    // The log goes once the table is live.
    await expect.poll(large, wait).toEqual([expect.stringMatching(/sst$/)]);
    const table = join(path, large()[0]);
    const decoy = largeFiles(path, ['999999.log']);
    await expect.poll(() => openCount(join(path, '999999.log')), wait).toBe(2);
    rmSync(table);
    rmSync(join(path, '999999.log'));
    await expect.poll(decoy, wait).toEqual([RELEASE_PIECE_BYTES]);
    expect(store.getRevision(40, 0)[0]).toBe(40);
    await store.close();
    await expect.poll(() => openCount(path)).toBe(1);
  },
);
