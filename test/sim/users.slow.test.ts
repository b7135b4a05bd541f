// Users and permissions are the same on every member, through crashes, partitions and snapshots. A
// failure prints the command that replays it.

import { expect, it } from 'vitest';
import { report } from './report.ts';
import { simulate } from './simulate.ts';

it('refuses exactly the writes that the model refuses', async () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 12; seed++) {
    const options = {
      seed,
      ticks: 400,
      users: true,
      quotas: seed % 3 === 0,
      archive: seed % 4 === 0,
    };
    const result = await simulate(options);
    expect(report(options, result, undefined)).toBeUndefined();
    for (const name of result.counts.keys()) seen.add(name.replace(' before the log', ''));
  }
  const wanted = [
    'account ok',
    'put ok',
    'put permissionDenied',
    'txn permissionDenied',
    'put authOldRevision',
  ];
  expect(wanted.filter((name) => !seen.has(name))).toEqual([]);
});
