// Goal: the budgets fit into the limit that they come from. Method: limits from tiny to huge. A
// failure means a member that its own caches get killed, or one that a large limit makes wasteful.

import { expect, it } from 'vitest';
import {
  MEMORY_LIMIT_BYTES_MIN,
  memoryBudgetOf,
  memoryUsesOf,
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
