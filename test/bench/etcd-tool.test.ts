// The report of etcd's tool. A failure means that failed requests count as a rate.

import { expect, it } from 'vitest';
import { readReport } from '../../bench/runner/etcd-tool.ts';

const REPORT = '  Total:\t6.5 secs.\n  Requests/sec:\t1.5e+04\n  99% in 0.25 secs.\n';

it('reads a report, unless requests failed', () => {
  expect(readReport(REPORT)).toEqual({ rate: 15_000, seconds: 6.5, p99Ms: 250 });
  expect(() => readReport(`${REPORT}Error distribution:\n  [3]\ttimed out`)).toThrow('timed out');
  expect(() => readReport('usage')).toThrow('not that of');
});
