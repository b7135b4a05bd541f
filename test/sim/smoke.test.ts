// Goal: a change that breaks the simulated cluster shows in `npm test`. Method: two short runs; the
// slow tests beside this file have the many seeds. A failure prints the command that repeats it.
import { expect, it } from 'vitest';
import { report } from './report.ts';
import { simulate } from './simulate.ts';

it.each([false, true])('a simulated cluster keeps its promises (archive: %s)', async (archive) => {
  const options = { seed: 1, ticks: 300, archive };
  expect(report(options, await simulate(options), undefined)).toBeUndefined();
});
