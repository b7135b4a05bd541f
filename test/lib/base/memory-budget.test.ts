// Goal: the budgets fit into the limit that they come from. Method: limits from tiny to huge. A
// failure means a member that its own caches get killed, or one that a large limit makes wasteful.

import { expect, it } from 'vitest';
import {
  fitShares,
  MEMORY_LIMIT_BYTES_MIN,
  memoryBudgetOf,
  memoryUsesOf,
  neededLimitBytes,
} from '../../../lib/base/memory-budget.ts';

const MIB = 2 ** 20;

it.each([256, 300, 512, 767, 768, 1023, 1024, 1025, 4096, 65_536])(
  'leaves room for keys in %i MiB',
  (mebibytes) => {
    const uses = memoryUsesOf(memoryBudgetOf(mebibytes * MIB));
    expect(Object.values(uses).reduce((a, b) => a + b)).toBe(mebibytes * MIB);
    expect(uses.keys).toBeGreaterThan((mebibytes * MIB) / 32);
  },
);

it.each([
  [100_000, 256],
  [1_000_000, 512],
])('holds %i keys in %i MiB, as the manual says', (keys, mebibytes) => {
  expect(memoryUsesOf(memoryBudgetOf(mebibytes * MIB)).keys).toBeGreaterThan(75 * keys);
});

it('stops shrinking at the minimum, and caches stop growing at 2 GiB', () => {
  expect(memoryBudgetOf(1)).toEqual({ ...memoryBudgetOf(MEMORY_LIMIT_BYTES_MIN), limitBytes: 1 });
  expect(memoryBudgetOf(2 ** 40)).toMatchObject({
    flushBytes: 64 * MIB,
    valueCacheBytes: 32 * MIB,
    raftLogBytes: 64 * MIB,
  });
});

it('takes what the indexes lack from the log, and no more', () => {
  const budget = memoryBudgetOf(1024 * MIB);
  const sharesAt = (mebibytes: number, unused = []) =>
    Object.values(fitShares(budget, { indexBytes: mebibytes * MIB, unused })).map((n) => n / MIB);
  expect(memoryUsesOf(budget).keys).toBe(100 * MIB);
  expect([100, 150, 200, 5000].map((mebibytes) => sharesAt(mebibytes))).toEqual([
    [128, 32],
    [78, 32],
    [32, 28],
    [32, 8],
  ]);
  expect(sharesAt(200, ['archive', 'upload'])).toEqual([128, 32]);
});

it.each([
  ['100,000 keys', 12e6, 256, 256],
  ['a million keys', 110e6, 512, 512],
  ['a million keys in too little', 110e6, 256, 384],
  ['ten million keys', 1100e6, 2048, 2048],
  ['30 GB of Pods', 350e6, 1024, 1024],
  ['60 GB of Pods', 700e6, 1024, 1408],
])('names the limit for %s', (_, indexBytes, limit, needed) => {
  const load = { indexBytes, unused: [] };
  expect(neededLimitBytes(memoryBudgetOf(limit * MIB), load) / MIB).toBe(needed);
  expect(neededLimitBytes(memoryBudgetOf(needed * MIB), load) / MIB).toBe(needed);
});
