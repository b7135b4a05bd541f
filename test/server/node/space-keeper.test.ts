// Goal: NOSPACE is raised for a full disk and cleared when there is room, and neither otherwise.
// Method: one change at a time to a member with room. A failure means a cluster that refuses
// writes for ever, or a disk that fills.

import { expect, it } from 'vitest';
import { planSpace } from '../../../server/node/space-keeper.ts';

const free = (freeBytes) => [
  { freeBytes: 1e9, reserveBytes: 100 },
  { freeBytes, reserveBytes: 100 },
];
const ROOMY = {
  ...{ localId: 1n, isLearner: false, inUseBytes: 500, quotaBytes: 1000, wasShort: false },
  ...{ disks: free(1000), alarmedIds: [], isAbsent: () => false },
};
const own = { alarmedIds: [1n] };

it.each([
  ['room', {}, undefined],
  ['a full disk', { disks: free(99) }, 'raise'],
  ['a disk at its reserve', { disks: free(100) }, undefined],
  ["a learner's full disk", { disks: free(0), isLearner: true }, undefined],
  ['a full disk and the alarm', { disks: free(99), ...own, wasShort: true }, undefined],
  ['a full disk and the alarm of another', { disks: free(99), alarmedIds: [2n] }, 'raise'],
  ['little more than the reserve', { disks: free(120), ...own, wasShort: true }, undefined],
  ['the same, and an alarm for the quota', { disks: free(120), ...own }, 'clear 1'],
  ['room on the disk again', { disks: free(125), ...own, wasShort: true }, 'clear 1'],
  ['a quota that is nearly used', { inUseBytes: 960, ...own }, undefined],
  ['no quota', { inUseBytes: 960, quotaBytes: -1, ...own }, 'clear 1'],
  ['the alarm of a member that runs', { alarmedIds: [2n] }, undefined],
  ['the alarm of one that is gone', { alarmedIds: [2n], isAbsent: () => true }, 'clear 2'],
  ['the same without room', { alarmedIds: [2n], isAbsent: () => true, inUseBytes: 999 }, undefined],
])('with %s', (_, change, expected) => {
  const step = planSpace({ ...ROOMY, ...change });
  expect(step?.kind === 'clear' ? `clear ${step.memberId}` : step?.kind).toBe(expected);
});
