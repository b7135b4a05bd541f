// Delays the stop of a removed member until the others know of its removal.

import { wait } from '../../../lib/process/scheduler.ts';
import type { Parts } from '../parts/member-parts.ts';

/** How long a removed follower serves unless a peer rejects it. etcd: server.go, one second. */
const REMOVED_GRACE_MS = 1000;

/** How often a removed member checks whether it may stop. */
const REMOVED_POLL_MS = 50;

/**
 * How long a removed leader waits for the remaining members to learn of its removal. A partition
 * may last longer, but the operator wants the process to exit.
 */
const REMOVED_LEADER_MS_MAX = 30_000;

/**
 * A removed member cannot serve its clients, so it stops once a remaining member has rejected it,
 * which proves that the removal is known. A leader waits longer for that, since the survivor of a
 * two-member cluster would otherwise wait for its vote forever.
 */
export async function outlastRemoval(
  { node, host }: Parts<'node' | 'host'>,
  isKnown: () => boolean,
): Promise<void> {
  for (let waitedMs = 0; ; waitedMs += REMOVED_POLL_MS) {
    await wait(host.scheduler, REMOVED_POLL_MS);
    if (waitedMs >= (node.isLeader ? REMOVED_LEADER_MS_MAX : REMOVED_GRACE_MS)) return;
    // The rejection can arrive before this member has applied the removal that it was asked for.
    if (isKnown() && node.pendingConfChanges === 0) return;
  }
}
