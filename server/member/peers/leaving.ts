// How a member leaves its place: the leadership transfer of a leader that stops, and the wait of a
// member that was removed.

import type { Logger } from '../../../lib/base/logger.ts';
import { wait } from '../../../lib/process/scheduler.ts';
import {
  HAND_OVER_MS,
  HAND_OVER_POLL_MS,
  REMOVED_GRACE_MS,
  REMOVED_LEADER_MS_MAX,
  REMOVED_LOOK_MS,
} from '../parts/limits.ts';
import type { Parts } from '../parts/member-parts.ts';

/**
 * Transfers leadership so that writes do not pause for an election timeout. Among equal voters, the
 * oldest connection wins. Resolves on success, if there is no candidate, or after HAND_OVER_MS.
 */
export async function handOver(
  { node, raft, membership, host }: Parts<'node' | 'raft' | 'membership' | 'host'>,
  activeSinceMs: (id: bigint) => number | undefined,
  logger: Logger,
): Promise<void> {
  if (!node.isLeader) return;
  const connected = membership
    .voters()
    .map(({ id }) => id)
    .filter((id) => activeSinceMs(id) !== undefined)
    .sort((a, b) => (activeSinceMs(a) ?? 0) - (activeSinceMs(b) ?? 0));
  const target = raft.successorAmong(connected);
  if (target === undefined) return;
  logger.info('leadership transfer starting', {
    'current-leader-member-id': membership.localId.toString(16),
    'transferee-member-id': target.toString(16),
  });
  raft.transferLeadership(target);
  node.wake();
  const deadlineMs = host.clock.monotonicMs() + HAND_OVER_MS;
  while (node.leader !== target && host.clock.monotonicMs() < deadlineMs) {
    await wait(host.scheduler, HAND_OVER_POLL_MS);
  }
  logger.info('leadership transfer finished', {
    'new-leader-member-id': node.leader.toString(16),
  });
}

/**
 * A removed member cannot serve its clients, so it stops once a remaining member has rejected it,
 * which proves that the removal is known. A leader waits longer for that, since the survivor of a
 * two-member cluster would otherwise wait for its vote forever.
 */
export async function outlastRemoval(
  { node, host }: Parts<'node' | 'host'>,
  isKnown: () => boolean,
): Promise<void> {
  for (let waitedMs = 0; ; waitedMs += REMOVED_LOOK_MS) {
    await wait(host.scheduler, REMOVED_LOOK_MS);
    if (waitedMs >= (node.isLeader ? REMOVED_LEADER_MS_MAX : REMOVED_GRACE_MS)) return;
    // The rejection can arrive before this member has applied the removal that it was asked for.
    if (isKnown() && node.pendingConfChanges === 0) return;
  }
}
