// Free space is counted in fragments. A shared folder reports a `bsize` 256 times as large.
import { execFileSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { diskSpaceOf, diskSpaceSync, spaceOf } from '../../../lib/process/disk-space.ts';

const stats = vi.hoisted(() => ({
  type: 0x1234,
  bsize: 1 << 20,
  frsize: 512,
  blocks: 10,
  bavail: 3,
}));
vi.mock('node:fs', async (original) => ({ ...(await original()), statfsSync: () => stats }));
vi.mock('node:fs/promises', async (original) => ({
  ...(await original()),
  statfs: async () => stats,
}));

it('ignores the transfer size of any file system', async () => {
  const space = { totalBytes: 10 * stats.frsize, freeBytes: 3 * stats.frsize };
  expect([diskSpaceSync('/'), await diskSpaceOf('/')]).toEqual([space, space]);
});

it.each([
  ['FUSE', 0x65735546, 4096],
  ['Docker Desktop', 0x6a656a63, 4096],
  ['ZFS', 0x2fc12fc1, 1 << 20],
])('assumes the usual unit of %s if none is reported', (_, type, unitBytes) => {
  expect(spaceOf({ ...statfsSync('/'), type, frsize: 0 }).totalBytes).toBe(10 * unitBytes);
});

it('does not take a file system that reports no size for full', () => {
  const empty = { ...statfsSync('/'), blocks: 0, bavail: 0 };
  expect(spaceOf(empty)).toEqual({ totalBytes: 0, freeBytes: Infinity });
  expect(spaceOf({ ...empty, blocks: 10 }).freeBytes).toBe(0);
});

it.runIf(process.platform === 'linux')('gets the unit from Node.js', async () => {
  const real = await vi.importActual<typeof import('node:fs')>('node:fs');
  expect(real.statfsSync('/').frsize).toBe(Number(execFileSync('stat', ['-f', '-c', '%S', '/'])));
});
