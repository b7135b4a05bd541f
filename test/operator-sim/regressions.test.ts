// Goal: the histories that once broke a rule keep them all. Method: that of
// operator-sim.slow.test.ts, on their seeds. A failure prints its seed and the end of its trace.
import { describe, expect, it } from 'vitest';
import { runHistory } from './history.ts';

const REGRESSIONS: readonly number[] = [
  1, 2, 14, 26, 27, 63, 92, 162, 237, 306, 1085, 1196, 1228, 3033, 70023, 70104, 81046, 81562,
  100687, 128102, 128581, 201576, 201604, 201898, 300750, 301038,
];

describe('histories', () => {
  it.each(REGRESSIONS)('of seed %i, which once failed', (seed) => {
    runHistory(seed);
  });

  it('are the same for the same seed', () => {
    expect(runHistory(7).trace).toEqual(runHistory(7).trace);
  });
});
