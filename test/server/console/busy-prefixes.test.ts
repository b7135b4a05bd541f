// A prefix gets a row if its keys are heavy only together, also when they overflow the table.
import { expect, it } from 'vitest';
import { BusyPrefixes } from '../../../server/console/busy-prefixes.ts';
import { HeavyRows } from '../../../server/console/heavy-rows.ts';

function busy(hotWeight: number, count: number) {
  const keys = new HeavyRows({ time: 0 }, ['time']);
  const prefixes = new BusyPrefixes({ time: 0 }, 'time');
  keys.onEvicted = (key, sums) => prefixes.add(key, sums);
  keys.add('/r/leases/hot', 'time', hotWeight);
  for (let i = 0; i < count; i++) keys.add(`/r/jobs/${i}/state`, 'time', 1);
  return prefixes.finish(keys);
}

it('names the longest prefix of many light keys', () => {
  expect(busy(8000, 10_000)).toMatchObject([{ name: '/r/jobs/', sums: { time: 10_000 } }]);
});

it('names no prefix that one key explains', () => {
  expect(busy(8000, 100)).toEqual([]);
});
