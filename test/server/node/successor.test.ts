// The choice of a successor. A failure means an unwell leader beside a fit voter, a transfer that
// pauses writes in vain, or leadership that circles.

import { expect, it } from 'vitest';
import { readStatus } from '../../../server/cluster/member-status.ts';
import { chooseSuccessor } from '../../../server/node/duties/successor.ts';

const FIT = { fitness: 'fit', priority: 0, isCurrent: true, lagCount: 0 };
const [slow, short, damaged, unavailable] = ['slow', 'short', 'damaged', 'unavailable'].map(
  (fitness) => ({ fitness }),
);
const behind = { isCurrent: false, lagCount: 900 };

it.each([
  ['leaving', 'the first of equals', [{}, {}], 0n],
  ['leaving', 'nobody without candidates', [], undefined],
  ['leaving', 'the highest priority', [{}, { priority: 2 }, { priority: 1 }], 1n],
  ['leaving', 'the least lag before priority', [{ priority: 2, lagCount: 2 }, { lagCount: 1 }], 1n],
  ['leaving', 'fitness before both', [{ ...short, priority: 9 }, { lagCount: 3 }], 1n],
  ['leaving', 'a member that can catch up in time', [behind, short], 1n],
  ['leaving', 'a lagging member before one that takes no part', [unavailable, behind], 1n],
  ['stalled', 'even a damaged member', [unavailable, damaged], 1n],
  ['damaged', 'a nearly full member', [damaged, short], 1n],
  ['short', 'a slow member', [short, slow], 1n],
  ['short', 'no other nearly full one', [short, damaged], undefined],
  ['slow', 'no member that would hand back', [short, slow], undefined],
  ['slow', 'no member that is far behind', [behind], undefined],
  ['priority', 'no unwell member', [{ ...slow, priority: 5 }], undefined],
])('%s: chooses %s', (reason, _, changes, expected) => {
  const candidates = changes.map((change, i) => ({ ...FIT, id: BigInt(i), ...change }));
  expect(chooseSuccessor(reason, candidates)).toBe(expected);
});

it.each([
  [{}, 'fit'],
  [{ isHealthy: false, fitness: 'damaged' }, 'damaged'],
  [{ fitness: 'slow', report: null, backlog: [7], memberIds: 'x' }, 'slow'],
])('reads the status %j as %s', (sent, fitness) => {
  expect(readStatus(sent).fitness).toBe(fitness);
});
