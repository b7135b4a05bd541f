// A store that is built on a nearly full disk gets small files. A failure means a snapshot that
// would fit, but fails on the space that RocksDB sets aside.

import { expect, it, vi } from 'vitest';
import { flushBytesWithin } from '../../../../server/storage/rocks/generations/tuning.ts';
import { openStore } from './temporary-store.ts';

vi.mock('../../../../lib/process/disk-space.ts', async (original) => ({
  ...(await original<object>()),
  diskSpaceOf: async () => ({ freeBytes: 230 * MIB, totalBytes: 8192 * MIB }),
}));

const MIB = 2 ** 20;

it.each([
  [256, 8192, 64],
  [150, 8192, 4],
  [0, 0, 64],
])('with %i of %i MiB free, a new generation flushes %i MiB', (free, total, flush) => {
  const space = { freeBytes: free * MIB, totalBytes: total * MIB };
  expect(flushBytesWithin(space, 64 * MIB)).toBe(flush * MIB);
});

it('gives small files to a snapshot, but not to a defragmented store', async () => {
  const store = await openStore();
  await store.rewrite();
  expect(store.liveGeneration.flushBytes).toBe(64 * MIB);
  const built = await store.replacer.build(async () => undefined);
  expect(built.flushBytes).toBe(4 * MIB);
});
