// A restored cluster's revision rises with time, whatever its source and however wrong the clock.
import { expect, it } from 'vitest';
import { revisionKey } from '../../../ctl/utl/revision-record.ts';
import { RESTORE_BUMP } from '../../../lib/base/limits.ts';
import { raisedRevision, usedRevision } from '../../../lib/base/revision-raise.ts';

const NOW_MS = Date.parse('2027-01-01T00:00:00Z');
const restored = (revision: number, wallMs: number): number =>
  raisedRevision(usedRevision(revisionKey(revision), revision + RESTORE_BUMP), wallMs);

it('depends only on the time, also if the source was restored a second ago', () => {
  const first = restored(7, NOW_MS);
  expect(restored(7, NOW_MS + 1000)).toBe(first + 100_000);
  expect(restored(first + 50, NOW_MS + 1000)).toBe(first + 100_000);
});

it('still rises if the source is ahead of the clock', () => {
  const ahead = restored(7, NOW_MS) * 2;
  expect(restored(ahead, NOW_MS + 1)).toBeGreaterThan(restored(ahead, NOW_MS));
  expect(restored(ahead, 0)).toBe(ahead + RESTORE_BUMP);
});

it('stays above a write that came before the raise', () => {
  expect(usedRevision(revisionKey(7), RESTORE_BUMP + 8)).toBe(RESTORE_BUMP + 8);
});
