// Chooses the revision of a restored cluster, so that none is used twice. A restore cannot know how
// far the lost cluster had come, or an earlier restore of the same source, but the clock is ahead
// of both. The machines of one restore read it at different times, so the restore only leaves a
// mark, and the members agree on the revision through their log before they serve. See ADR 29.

import { utf8Bytes } from './bytes.ts';
import { RESTORE_BUMP } from './limits.ts';
import { mainOf, REVISION_KEY_BYTES } from './revision-key.ts';

/** The pace of the revisions that restored clusters take from the clock. No cluster sustains it. */
const REVISIONS_PER_MS = 100;

/** When that count began. It stays within the 14 digits that Lua prints exactly until 2055. */
const CLOCK_EPOCH_MS = 1_700_000_000_000;

/**
 * This key of the bucket "meta" exists until the revision is raised. Go etcd ignores it. A restore
 * gives it the source's revision, as a revision key.
 */
export const RAISE_MARK_KEY: Uint8Array = utf8Bytes('raiseRevision');

/**
 * The revision that a raise must exceed. The billion that the restore added for Go etcd does not
 * count until something is written, or each restore of a restored cluster would outrun the clock.
 */
export function usedRevision(mark: Uint8Array, revision: number): number {
  const isUnwritten =
    mark.length === REVISION_KEY_BYTES && mainOf(mark) + RESTORE_BUMP === revision;
  return isUnwritten ? mainOf(mark) : revision;
}

/** Above `revision`, and higher at every later time. */
export function raisedRevision(revision: number, wallMs: number): number {
  const ofClock = Math.max(RESTORE_BUMP, Math.floor((wallMs - CLOCK_EPOCH_MS) * REVISIONS_PER_MS));
  return ofClock > revision ? ofClock : revision + ofClock;
}
