// The verdict of the comparison fails for each kind of clearly worse figure, and not for noise.
import { expect, it } from 'vitest';
import { FAULTS, TRADE_OFFS } from './table.ts';
import { combined, type Figures, markdownOf, type TradeOff, worseCells } from './verdict.ts';

const FINE = { pauseSeconds: 1, failedPercent: 0, leasesLost: 0, lateSeconds: 0.5, needsPerson: 0 };
const HAND_OVER: TradeOff = {
  rows: ['hang/leader'],
  figure: 'lateSeconds',
  atMost: 8,
  reason: 'A new leader extends leases.',
};

function row(ours: Partial<Figures>, old: Partial<Figures> = {}, go: Partial<Figures> = {}) {
  const others = { old: { ...FINE, ...old }, Go: { ...FINE, ...go } };
  return {
    name: 'hang/leader',
    title: 'hangs',
    role: 'leader',
    ours: { ...FINE, ...ours },
    others,
  };
}

it.each([
  ['pauseSeconds', 2.7, 2.8],
  ['failedPercent', 5, 6],
  ['leasesLost', 0, 1],
  ['lateSeconds', 2.6, 2.7],
  ['lateSeconds', 0, Number.POSITIVE_INFINITY],
  ['lateSeconds', 0, Number.NaN],
  ['needsPerson', 0, 1],
])('takes %s of %d for noise, and %d for worse', (figure, noise, worse) => {
  expect(worseCells(row({ [figure]: noise }), [])).toEqual([]);
  expect(worseCells(row({ [figure]: worse }), [])).toMatchObject([{ figure, tradeOff: undefined }]);
});

it('needs only one of the others to be better', () => {
  const late = { lateSeconds: 86 };
  expect(worseCells(row(late, late), [])[0].text).toMatch(/86.0, against 0.5 on Go$/);
  expect(worseCells(row(late, {}, late), [])[0].text).toMatch(/86.0, against 0.5 on old$/);
  expect(worseCells(row(late, late, late), [])).toEqual([]);
});

it('excuses only the row, the figure and the amount of a trade-off', () => {
  const excuses = (each) => worseCells(each, [HAND_OVER]).map(({ tradeOff }) => tradeOff);
  expect(excuses(row({ lateSeconds: 8 }))).toEqual([HAND_OVER]);
  expect(excuses(row({ lateSeconds: 9 }))).toEqual([undefined]);
  expect(excuses(row({ pauseSeconds: 7 }))).toEqual([undefined]);
  expect(excuses({ ...row({ lateSeconds: 7 }), name: 'hang/follower' })).toEqual([undefined]);
});

it('drops an outlier, but no dead end', () => {
  const runs = [{ pauseSeconds: 30, needsPerson: 1 }, { pauseSeconds: 4 }, {}];
  const figures = combined(runs.map((run) => ({ ...FINE, ...run })));
  expect(figures).toEqual({ ...FINE, pauseSeconds: 4, needsPerson: 1 });
});

it('marks worse cells, and gives the reasons of trade-offs', () => {
  const text = markdownOf([row({ lateSeconds: 7, leasesLost: 2 })], [HAND_OVER]);
  expect(text).toMatch(/\| \*\*2 \/ 0 \/ 0\*\* +\| 7.0 \/ 0.5 \/ 0.5 \(1\) +\| no \/ no \/ no/);
  expect(text).toContain('\n1. A new leader extends leases.');
});

it('lists trade-offs only for faults that exist', () => {
  const named = TRADE_OFFS.flatMap(({ rows }) => rows.map((name) => name.split('/')[0]));
  expect(FAULTS.map(({ name }) => name)).toEqual(expect.arrayContaining(named));
});
