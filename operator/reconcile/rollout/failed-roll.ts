// Recognizes a member that fails only under a new configuration or image. A replacement would be
// built in the same way and fail too, after the member's good volume was deleted. So the member is
// kept, and the roll stops until spec is corrected.

import { podVersion } from '../view/outcomes.ts';
import { isFailing, isStarting, withSymptom } from '../view/pod-problems.ts';
import { isTimerPaused, replacementDueMs } from '../view/replacement-timer.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/**
 * The Pod version with which an unhealthy member began to fail. For one whose Pod was deleted, that
 * is the version it is rebuilt from.
 */
export function failingWith(view: ClusterView, { pod, object }: MemberView): string {
  const isRebuilt = pod === undefined || pod.metadata.deletionTimestamp !== undefined;
  return object.status?.failingWith ?? (isRebuilt ? view.podVersion : podVersion(pod.metadata));
}

/** Other members run, and none of them with a version that this one has failed with. */
export function isOnUnprovenVersion(view: ClusterView, member: MemberView): boolean {
  const { pod, isVolumeLost, isNodeLost } = member;
  if (pod === undefined || isVolumeLost || isNodeLost) return false;
  const failed = [failingWith(view, member), podVersion(pod.metadata)];
  const running = view.members.flatMap((other) =>
    other !== member && other.isPodReady && other.pod ? podVersion(other.pod.metadata) : [],
  );
  return running.length > 0 && !running.some((version) => failed.includes(version));
}

/** True if the member is on an unproven version, and crashes or has exceeded its time to start. */
export function hasFailedRoll(view: ClusterView, member: MemberView): boolean {
  if (member.isHealthy || !isOnUnprovenVersion(view, member)) return false;
  const isOverdue = !isTimerPaused(view, member) && replacementDueMs(view, member) <= view.nowMs;
  return isFailing(member) || (isOverdue && !isStarting(view, member));
}

export function haltRoll(view: ClusterView, member: MemberView): Step {
  const message =
    `${withSymptom(view, member)} fails since its Pod was rebuilt from the changed spec; its ` +
    `volume is kept. Read kubectl logs --previous ${member.name}, then correct or revert spec`;
  return { actions: [], reason: 'RollHalted', message, isMoving: false };
}
