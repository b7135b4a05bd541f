// The fitness of a member. A failure means that an unwell member may lead.

import { expect, it } from 'vitest';
import { compareFitness, fitnessOf } from '../../../lib/base/member-report.ts';

it.each([
  [{}, 'fit'],
  [{ fitness: 'slow', isDiskNearlyFull: true }, 'slow'],
  [{ fitness: '', isDiskNearlyFull: true }, 'short'],
])('takes %o for %s', (signs, fitness) => {
  expect(fitnessOf(signs)).toBe(fitness);
});

it('sorts the fittest first', () => {
  const sorted = ['short', 'unavailable', 'fit', 'damaged', 'slow'].sort(compareFitness);
  expect(sorted).toEqual(['fit', 'slow', 'short', 'damaged', 'unavailable']);
});
