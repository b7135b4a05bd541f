// The report of etcd's tool, and the search for the number of nodes. A failure means that failed
// requests count as a rate, or that a number is published that never passed.

import { expect, it } from 'vitest';
import { highestPassing } from '../../bench/runner/control-plane.ts';
import { readReport } from '../../bench/runner/etcd-tool.ts';

const REPORT = '  Total:\t6.5 secs.\n  Requests/sec:\t1.5e+04\n  99% in 0.25 secs.\n';

it('reads a report, unless requests failed', () => {
  expect(readReport(REPORT)).toEqual({ rate: 15_000, seconds: 6.5, p99Ms: 250 });
  expect(() => readReport(`${REPORT}Error distribution:\n  [3]\ttimed out`)).toThrow('timed out');
  expect(() => readReport('usage')).toThrow('not that of');
});

it.each([0, 700, 4000, 23_000])('finds a capacity of %i from below', async (capacity) => {
  const found = await highestPassing(4000, async (nodes) => nodes <= capacity);
  expect(found).toBeLessThanOrEqual(capacity);
  expect(1.2 * found).toBeGreaterThanOrEqual(capacity);
});

it.each([
  [1000, [990, 1188]],
  [900, [990, 825]],
  [1500, [990, 1188, 1425, 1710]],
])('finds a capacity of %i near an earlier result in few trials', async (capacity, expected) => {
  const tried: number[] = [];
  await highestPassing(990, async (nodes) => tried.push(nodes) > 0 && nodes <= capacity, 1.2);
  expect(tried).toEqual(expected);
});
