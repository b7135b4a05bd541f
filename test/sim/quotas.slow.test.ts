// Quotas are exact on every member, through crashes, partitions, snapshots and restores of the
// archive. The model counts usage from scratch. A failure prints the command that replays it.

import { expect, it } from 'vitest';
import { report } from './report.ts';
import { simulate } from './simulate.ts';

it('refuses exactly the writes that the model refuses', async () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 12; seed++) {
    const options = { seed, ticks: 400, quotas: true, archive: seed % 4 === 0 };
    const result = await simulate(options);
    expect(report(options, result, undefined)).toBeUndefined();
    for (const name of result.counts.keys()) if (name.includes('quotaExceeded')) seen.add(name);
  }
  expect([...seen].sort()).toEqual([
    'put quotaExceeded',
    'put quotaExceeded before the log',
    'txn quotaExceeded',
    'txn quotaExceeded before the log',
  ]);
});
