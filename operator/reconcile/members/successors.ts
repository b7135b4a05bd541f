// Chooses the next leader, and plans the transfer of leadership.

import { compareFitness } from '../../../lib/base/member-report.ts';
import { compareSuccessors, type Successor } from '../../api/successor.ts';
import { normal } from '../../model/action.ts';
import { zoneRank } from '../view/placement.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, type MemberView, stayingVoters } from '../view/view.ts';

/**
 * Transfers leadership, by default to the best lasting successor. Returns undefined if there is
 * none or the leader is unreachable.
 */
export function moveLeader(
  view: ClusterView,
  leader: MemberView,
  reason: Step['reason'],
  transferee: MemberView | undefined = lastingSuccessorsOf(view, leader)[0],
): Step | undefined {
  if (transferee?.listed === undefined || leader.listed === undefined) return undefined;
  // Only the leader can serve this request.
  if (leader.answer === undefined) return undefined;
  const event = normal(
    'LeaderMoved',
    `transferring leadership from ${leader.name} to ${transferee.name}`,
  );
  const ids = { leaderId: leader.listed.id, targetId: transferee.listed.id };
  return {
    actions: [{ kind: 'moveLeader', ...ids, event }],
    reason,
    message: `transferring leadership to ${transferee.name}`,
  };
}

/** Excludes voters that are less fit than the leader, since they would hand leadership back. */
export function lastingSuccessorsOf(view: ClusterView, leader: MemberView): readonly MemberView[] {
  return successorsOf(view).filter(({ fitness }) => compareFitness(fitness, leader.fitness) <= 0);
}

/** The followers that could lead now, the best first. */
export function successorsOf(view: ClusterView): readonly MemberView[] {
  const ranked = (member: MemberView): Successor => ({
    ...member,
    zoneRank: zoneRank(view, member),
  });
  return stayingVoters(view)
    .filter(({ isLeader, isHealthy, isCaughtUp }) => !isLeader && isHealthy && isCaughtUp)
    .sort((a, b) => compareSuccessors(ranked(a), ranked(b)));
}
