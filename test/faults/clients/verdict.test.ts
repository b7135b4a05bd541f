// The table of clients must be able to fail.
import { expect, it } from 'vitest';
import { worseWaits } from './verdict.ts';

const TRADE_OFF = { rows: ['row'], errand: 'list', secondsMax: 4, reason: '' };

it.each([
  [0.6, 'row', []],
  [3, 'row', [true]],
  [3, 'another', [false]],
  [5, 'row', [false]],
  [Infinity, 'row', [false]],
  [Number.NaN, 'row', [false]],
])('judges a wait of %d s in %s by the best other server', (list, row, areExplained) => {
  const worse = worseWaits(row, [{ list }, { list: Infinity }, { list: 0.1 }], [TRADE_OFF]);
  expect(worse.map(({ tradeOff }) => tradeOff !== undefined)).toEqual(areExplained);
});
