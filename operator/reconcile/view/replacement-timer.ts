// Says when a member has been unhealthy for long enough to be replaced. The timer pauses, and keeps
// the time so far, while the downtime is not the member's own fault. member-records.ts stores it.
import { parseTime } from '../../api/time.ts';
import { nodeWaitOf } from './node-wait.ts';
import { podOutcome } from './outcomes.ts';
import { isVolumeGoing } from './pod-problems.ts';
import type { ClusterView, MemberView } from './view.ts';

/** A member without its claim and its Pod cannot recover, unless a tool restores the claim now. */
const GONE_WAIT_MS = 30_000;

export function isTimerPaused(view: ClusterView, member: MemberView): boolean {
  return isExcused(view, member) || nodeWaitOf(view, member) !== undefined;
}

/** The time at which the member will be replaced; infinite while its wait has no known end. */
export function replacementDueMs(view: ClusterView, member: MemberView): number {
  const sinceMs = resumedSinceMs(view, member);
  if (sinceMs === undefined || isExcused(view, member)) return Number.POSITIVE_INFINITY;
  const isGone = view.spec.storage.medium === 'Disk' && (member.claim ?? member.pod) === undefined;
  const isChosen = view.cluster.spec.replacement?.unhealthyAfter !== undefined;
  const waitMs = isGone && !isChosen ? GONE_WAIT_MS : view.spec.unhealthyAfterMs;
  return nodeWaitOf(view, member)?.untilMs ?? sinceMs + waitMs;
}

/** The start of the timer if its pause ends now. */
export function resumedSinceMs({ nowMs }: ClusterView, { object }: MemberView): number | undefined {
  const sinceMs = parseTime(object.status?.unhealthySince);
  const pausedMs = parseTime(object.status?.timerPausedAt);
  if (sinceMs === undefined || pausedMs === undefined) return sinceMs;
  return sinceMs + Math.max(0, nowMs - pausedMs);
}

/** True if the voter awaits its Pod, or may be down for the reason that keeps new members out. */
function isExcused(view: ClusterView, member: MemberView): boolean {
  if (member.phase !== 'Voter') return false;
  return view.observed.joinObstacle !== undefined || awaitsItsPod(view, member);
}

/** True from the deletion of an intact member's Pod until the operator has created the next. */
function awaitsItsPod({ observed, podVersion, nowMs }: ClusterView, member: MemberView): boolean {
  const { name, pod, isVolumeLost, isNodeLost } = member;
  if (isVolumeLost || isNodeLost || isVolumeGoing(member)) return false;
  // deletionTimestamp is the end of the grace period. A Pod that outlasts it is stuck.
  if (pod !== undefined) return nowMs <= (parseTime(pod.metadata.deletionTimestamp) ?? 0);
  // If a foreign Pod has taken the name, a replacement helps: it gets another name.
  return podOutcome(observed.outcomes, podVersion, name)?.refusal?.isForeign !== true;
}
