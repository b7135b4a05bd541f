// Counts the voters that can be relied on for writes, from the fitness that members publish. A
// voter that is short of space still votes, but raises NOSPACE once a quorum depends on it. Rolls,
// scale-in and transfers of leadership all ask isReliable.
import { compareFitness } from '../../../lib/base/member-report.ts';
import { quorumOf } from './quorum.ts';
import { type ClusterView, type MemberView, stayingVoters } from './view.ts';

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

/** The number of healthy voters on which a quorum may depend. */
export function reliableCount(view: ClusterView): number {
  return view.counts.healthy - weakVoters(view).length;
}

/** True if the database is at its quota. Writes are refused already, and a roll may raise it. */
export function isAtQuota(view: ClusterView): boolean {
  return hasNoSpaceAlarm(view) && reliableCount(view) >= quorumOf(view.counts.voters);
}

export function hasNoSpaceAlarm({ observed }: ClusterView): boolean {
  return observed.alarms?.some(({ type }) => type === 'NOSPACE') === true;
}

/** Voters that are unhealthy, unready or behind. */
export function awayVoters(view: ClusterView): readonly MemberView[] {
  return stayingVoters(view).filter(
    ({ isHealthy, isPodReady, isCaughtUp }) => !(isHealthy && isPodReady && isCaughtUp),
  );
}

export function corruptMembers({ members }: ClusterView): readonly MemberView[] {
  return members.filter(({ alarms }) => alarms.includes('CORRUPT'));
}
