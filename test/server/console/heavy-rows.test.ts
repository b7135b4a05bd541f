// Heavy rows are found in bounded memory, within the error that the manual states.
import { expect, it } from 'vitest';
import { HeavyRows } from '../../../server/console/heavy-rows.ts';
import { HEAVY_ROWS_MAX } from '../../../server/console/limits.ts';

it('finds a row of many small amounts among 100,000 larger ones', () => {
  const rows = new HeavyRows({ bytes: 0 }, ['bytes']);
  for (let i = 0; i < 100_000; i++) {
    rows.add(`client ${i}`, 'bytes', 99);
    rows.add('heavy', 'bytes', 1);
  }
  const all = rows.top(Infinity);
  expect(all.length).toBeLessThanOrEqual(HEAVY_ROWS_MAX);
  expect(rows.total.bytes).toBe(10_000_000);
  expect(all[0].name).toBe('heavy');
  expect(all[0].sums.bytes).toBeGreaterThanOrEqual(100_000 - rows.total.bytes / 1000);
});

it('keeps a large negative row within the limit, as the last', () => {
  const rows = new HeavyRows({ leases: 0 }, ['leases']);
  for (const [name, leases] of Object.entries({ revoker: -80, reader: 0, small: 1, leaker: 9 }))
    rows.add(name, 'leases', leases);
  expect(rows.top(2).map(({ name }) => name)).toEqual(['leaker', 'revoker']);
  expect(rows.top(1).map(({ name }) => name)).toEqual(['leaker']);
});
