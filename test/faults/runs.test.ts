// A failure means a published table whose number of runs depends on its results.

import { expect, it } from 'vitest';
import { needsAnotherRun } from './runs.ts';

it.each([
  ['--publish', false, 3],
  ['--publish', true, 3],
  ['all', false, 1],
  ['all', true, 3],
  ['--once', true, 1],
])('with %s and a worse first run: %s, a row runs %i times', (arg, isFirstWorse, expected) => {
  let runCount = 1;
  while (needsAnotherRun(runCount, isFirstWorse && runCount === 1, [arg])) runCount++;
  expect(runCount).toBe(expected);
});
