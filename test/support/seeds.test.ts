// Property tests draw the same inputs in every run, and a mistyped SEED is refused. A failure means
// that `npm test` can fail by chance, or that a run of many seeds runs none.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseSeeds, seedOr } from './seeds.ts';

it('gives fast-check a fixed seed', () => {
  const seed = seedOr(1);
  expect(fc.sample(fc.integer(), 20)).toEqual(fc.sample(fc.integer(), { numRuns: 20, seed }));
});

it('reads a seed or a range', () => {
  expect(['', '0', '63', '5-9'].map(parseSeeds)).toEqual([
    undefined,
    { first: 0, last: 0 },
    { first: 63, last: 63 },
    { first: 5, last: 9 },
  ]);
});

it.each(['x', '-1', '9-5', '1.5', '1-'])('refuses SEED=%s', (text) => {
  expect(() => parseSeeds(text)).toThrow('SEED must be');
});
