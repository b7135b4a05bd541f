// Counts the voters that can be relied on for writes, from the fitness that members publish. A
// voter that is short of space still votes, but raises NOSPACE once a quorum depends on it. Rolls,
// scale-in, transfers of leadership and the disruption budget all ask isReliable.
import { compareFitness } from '../../../lib/base/member-report.ts';
import { quorumOf } from './quorum.ts';
import type { ClusterView, MemberView } from './view.ts';

/** True if a quorum may depend on this member. A slow one delays writes, but refuses none. */
export function isReliable({ fitness }: MemberView): boolean {
  return compareFitness(fitness, 'slow') <= 0;
}

/** Voters that count as healthy and ready, although a quorum must not depend on them. */
export function weakVoters({ members }: ClusterView): readonly MemberView[] {
  return members.filter(
    (member) => member.listed?.isLearner === false && member.isHealthy && !isReliable(member),
  );
}

/** Why a quorum of `votersAfter` voters needs this member; undefined if it does not. */
export function whyNeeded(
  view: ClusterView,
  member: MemberView,
  votersAfter: number,
): string | undefined {
  const weak = weakVoters(view);
  if (weak.length === 0 || !isReliable(member)) return undefined;
  if (view.counts.healthy - weak.length - 1 >= quorumOf(votersAfter)) return undefined;
  const states = weak.map(
    ({ name, fitness }) => `${name} (${fitness === 'short' ? 'short of space' : fitness})`,
  );
  return `without ${member.name}, writes would depend on ${states.join(', ')}`;
}
