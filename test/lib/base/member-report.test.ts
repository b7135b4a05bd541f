// The fitness of a member of any release. A failure means that an unwell member may lead.

import { expect, it } from 'vitest';
import { compareFitness, fitnessOf } from '../../../lib/base/member-report.ts';

it.each([
  [{}, 'fit'],
  [{ fitness: 'slow', isDamaged: true }, 'slow'],
  [{ fitness: '', isDiskNearlyFull: true }, 'short'],
  [{ fitness: 'of a later release', isDamaged: true, isDiskNearlyFull: true }, 'damaged'],
  [{ isUnavailable: true, isDamaged: true }, 'unavailable'],
])('takes %o for %s', (signs, fitness) => {
  expect(fitnessOf(signs)).toBe(fitness);
});

it('sorts the fittest first', () => {
  const sorted = ['short', 'unavailable', 'fit', 'damaged', 'slow'].sort(compareFitness);
  expect(sorted).toEqual(['fit', 'slow', 'short', 'damaged', 'unavailable']);
});
