// Goal: texts that releases store or exchange keep their wording. A failure means that an operator
// would misread the agent or the status of another release, and might delete a volume.
import { expect, it } from 'vitest';
import { archiveMomentName } from '../../../lib/base/archive-moment.ts';
import { USED_VOLUME } from '../../../lib/base/used-volume.ts';
import { claimFailure } from '../../../operator/reconcile/lifecycle/restore-volumes.ts';

it.each([
  ['data-a: the volume holds other data', claimFailure('data-a', USED_VOLUME)],
  ['the end of the archive', archiveMomentName('latest')],
  ['the archive at 2027-01-01T00:00:00Z', archiveMomentName('2027-01-01T00:00:00Z')],
])('the text "%s" is unchanged', (released, text) => {
  expect(text).toBe(released);
});
