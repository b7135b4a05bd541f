// Goal: the budgets fit into the limit that they come from. Method: limits from tiny to huge. A
// failure means a member that its own caches get killed, or one that a large limit makes wasteful.

import { expect, it } from 'vitest';
import { MEMORY_LIMIT_BYTES_MIN, memoryBudgetOf } from '../../../lib/base/memory-budget.ts';

const MIB = 2 ** 20;

it.each([256, 300, 512, 1023, 1024, 4096, 65_536])(
  'gives caches under half of %i MiB',
  (mebibytes) => {
    const {
      limitBytes,
      flushBytes,
      valueCacheBytes,
      raftLogBytes,
      catchUpBytes,
      responseBytes,
      ...more
    } = memoryBudgetOf(mebibytes * MIB);
    const others = { valueCacheBytes, raftLogBytes, catchUpBytes, responseBytes };
    const sum = Object.values(others).reduce((a, b) => a + b, 2 * flushBytes);
    expect(sum).toBeLessThan(limitBytes / 2);
    const buffers =
      more.proposalBytes +
      more.inflightBytes +
      more.archiveBytes +
      more.uploadBytes +
      2 * more.auditBytes;
    expect(buffers).toBeLessThan(limitBytes / 3);
    expect(more.answerBytes).toBeLessThan(limitBytes / 2);
  },
);

it('stops shrinking at the minimum, and caches stop growing at 2 GiB', () => {
  expect(memoryBudgetOf(1)).toEqual({ ...memoryBudgetOf(MEMORY_LIMIT_BYTES_MIN), limitBytes: 1 });
  expect(memoryBudgetOf(2 ** 40)).toMatchObject({
    flushBytes: 64 * MIB,
    valueCacheBytes: 32 * MIB,
    raftLogBytes: 64 * MIB,
  });
});
