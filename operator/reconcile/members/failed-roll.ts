// Recognizes a member that fails only under a new configuration or image. A replacement would be
// built in the same way and fail too, after the member's good volume was deleted. So the member is
// kept, and the roll stops until spec is corrected.

import { isFailing, isStarting, withSymptom } from '../view/pod-problems.ts';
import { isTimerPaused, replacementDueMs } from '../view/replacement-timer.ts';
import type { Step } from '../view/step.ts';
import { holdsRoll } from '../view/unproven-version.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** True if the member holds the roll, and crashes or has exceeded its time to start. */
export function hasFailedRoll(view: ClusterView, member: MemberView): boolean {
  if (member.isHealthy || !holdsRoll(view, member)) return false;
  const isOverdue = !isTimerPaused(view, member) && replacementDueMs(view, member) <= view.nowMs;
  return isFailing(member) || (isOverdue && !isStarting(view, member));
}

export function haltRoll(view: ClusterView, member: MemberView): Step {
  const message =
    `${withSymptom(view, member)} fails since its Pod was rebuilt from the changed spec; its ` +
    `volume is kept. Read kubectl logs --previous ${member.name}, then correct or revert spec. ` +
    `If its data is lost: kubectl delete etcdmember ${member.name} -n ${view.context.namespace}`;
  return { actions: [], reason: 'RollHalted', message, isMoving: false };
}
