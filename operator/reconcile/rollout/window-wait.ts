// Plans for a cluster while a change waits for its maintenance window: everything except restarting
// or replacing healthy members. Repairs come earlier in the order of work and never get here.
import { scale } from '../members/scale.ts';
import { defragment } from '../storage/defragment.ts';
import { awaitAuth } from '../users/auth.ts';
import { hasOldAuthorities } from '../view/authorities.ts';
import { hasNoSpaceAlarm } from '../view/fitness.ts';
import { hasOldConfig, hasOldPod, hasOldQuota, isVolumeGoing } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import { needsNewMember } from '../view/surge.ts';
import { targetVersion } from '../view/target-version.ts';
import { type ClusterView, type MemberView, stayingVoters } from '../view/view.ts';
import { whyWindowClosed } from '../view/window.ts';
import { completeResize } from './resize.ts';

export function awaitWindow(view: ClusterView): Step | undefined {
  const { cluster, observed, spec } = view;
  const voters = stayingVoters(view);
  if (cluster.spec.maintenance?.window === undefined || voters.length === 0) return undefined;
  const resizing = completeResize(view);
  const isPending =
    resizing !== undefined ||
    voters.some((member) => hasOldPod(view, member) || needsNewMember(view, member)) ||
    targetVersion(cluster, observed).lowerTo !== undefined;
  const message = isPending ? whyWindowClosed(view) : undefined;
  if (message === undefined || voters.some((member) => isRemedy(view, member))) return undefined;
  // With as many voters as wanted, adding a member is how one is replaced (surge.ts).
  const isNeeded = voters.length !== spec.replicas || voters.some(isVolumeGoing);
  const other =
    (isNeeded ? scale(view) : undefined) ??
    (isFillingUp(view) ? resizing : undefined) ??
    defragment(view) ??
    awaitAuth(view);
  return other ?? { actions: [], reason: 'OutsideWindow', message, isMoving: false };
}

/** True if rolling this member is a repair: it raises a nearly full quota or replaces an old CA. */
function isRemedy(view: ClusterView, member: MemberView): boolean {
  if (!hasOldConfig(view, member)) return false;
  if (hasOldAuthorities(view, member)) return true;
  return isFillingUp(view) && hasOldQuota(view, member);
}

function isFillingUp(view: ClusterView): boolean {
  return hasNoSpaceAlarm(view) || view.cluster.status?.grown !== undefined;
}
