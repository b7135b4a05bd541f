// The network table can fail: for a worse figure, a missed goal, and a watch that is wrong.
import { expect, it } from 'vitest';
import { figuresOfLoad, type Line, meetsGoal, worseFigures } from './figures.ts';

const FAULT = { fromMs: 0, toMs: 10_000 };
const line = (kind: string, atMs: number, more = {}): Line => ({
  ...{ kind, key: `put/${atMs}`, startMs: atMs, endMs: atMs },
  ...more,
});
const GOOD = [1000, 6000].flatMap((atMs) =>
  ['put', 'get', 'own-get', 'single-get', 'serializable', 'watch-leader0'].map((kind) =>
    line(kind, atMs),
  ),
);
const figuresOf = (lines: readonly Line[]) => ({
  ...figuresOfLoad(lines, FAULT),
  ...{ elections: 0, leases: 0, late: 0, join: 1 },
});

it('a failure counts against the goal only from five seconds on', () => {
  const [early, late] = [4000, 7000].map((atMs) =>
    figuresOf([...GOOD, line('get', atMs, { error: 'x' })]),
  );
  expect([early, late].map(meetsGoal)).toEqual([true, false]);
  expect(worseFigures(early, [figuresOf(GOOD)])).toEqual(['reads']);
  const within = (reads) => worseFigures(early, [figuresOf(GOOD)], { reads });
  expect([within(34), within(33)]).toEqual([[], ['reads']]);
  expect(worseFigures(figuresOf(GOOD), [early, figuresOf(GOOD)])).toEqual([]);
});

it('a late event misses the goal, and a missing or repeated one is a violation', () => {
  const put = line('put', 7000);
  expect(meetsGoal(figuresOf([...GOOD, put, line('watch-leader0', 7000, { endMs: 9500 })]))).toBe(
    false,
  );
  expect(() => figuresOf([...GOOD, put])).toThrow('watch-leader0 has missed put/7000');
  expect(() => figuresOf([...GOOD, line('watch-leader0', 1000)])).toThrow('came twice');
});

it('a plain watch may be as late as on the other servers, and no later', () => {
  const [early, late] = [2, 20].map((plainWatch) => ({ ...figuresOf(GOOD), plainWatch }));
  expect(worseFigures(late, [late, late])).toEqual([]);
  expect(worseFigures(late, [early, late])).toEqual(['plainWatch']);
  expect(worseFigures(late, [late, early])).toEqual(['plainWatch']);
});
