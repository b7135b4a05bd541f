// Goal: property tests draw the same inputs in every run. Method: two samples. A failure means that
// vitest.config.ts no longer loads setup.ts, and `npm test` can fail by chance.
import fc from 'fast-check';
import { expect, it } from 'vitest';

it('gives fast-check a fixed seed', () => {
  const seed = Number(process.env['PROPERTY_SEED'] ?? '1');
  expect(fc.sample(fc.integer(), 20)).toEqual(fc.sample(fc.integer(), { numRuns: 20, seed }));
});
