// Goal: a converged cluster is quiet. Method: the function that decides whether a figure has
// changed, with properties. A failure would write to the API server for ever.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { steady } from '../../../operator/reconcile/status/status.ts';

it('publishes a figure in steps, and keeps it while it hovers', async () => {
  await fc.assert(
    fc.property(fc.nat(1e12), fc.constantFrom(1_000, 16_777_216), (real, step) => {
      const published = steady(undefined, real, step);
      expect(published % step).toBe(0);
      expect(real - published).toBeLessThan(step);
      expect(steady(published, real, step)).toBe(published);
      expect(steady(published, real + Math.floor(step / 8), step)).toBe(
        real - published + Math.floor(step / 8) <= Math.max(step, published / 4)
          ? published
          : Math.floor((real + Math.floor(step / 8)) / step) * step,
      );
    }),
  );
  expect(steady(100 * 16_777_216, 200 * 16_777_216, 16_777_216)).toBe(200 * 16_777_216);
});
