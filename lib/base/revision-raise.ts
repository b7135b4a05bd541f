// Chooses the revision of a restored cluster, so that none is used twice. A restore cannot know how
// far the lost cluster had come, or an earlier restore of the same source, but the clock is ahead
// of both. The machines of one restore read it at different times, so the restore only leaves a
// mark, and the members agree on the revision through their log before they serve. See ADR 29.

import { utf8Bytes } from './bytes.ts';
import { CLOCK_EPOCH_MS, CLOCK_REVISION_MIN, RESTORE_BUMP, REVISIONS_PER_MS } from './limits.ts';

/** This key of the bucket "meta" exists until the revision is raised. Go etcd ignores it. */
export const RAISE_MARK_KEY: Uint8Array = utf8Bytes('raiseRevision');

/**
 * What the restore itself adds, which is all that Go etcd gets. A revision that came from the clock
 * must not overtake it.
 */
export function restoreBump(revision: number): number {
  return revision < CLOCK_REVISION_MIN ? RESTORE_BUMP : 1;
}

/** Above `revision`, and higher at every later time. */
export function raisedRevision(revision: number, wallMs: number): number {
  const ofClock = Math.max(RESTORE_BUMP, Math.floor((wallMs - CLOCK_EPOCH_MS) * REVISIONS_PER_MS));
  return ofClock > revision ? ofClock : revision + ofClock;
}
