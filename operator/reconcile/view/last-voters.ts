// Tells whether removing a stranded member would endanger the last one or two voters. During a
// scale-in to that size the member gets no successor, and a roll that then restarts a voter on a
// closed node ends the quorum.

import type { Pod } from '../../api/kube-objects.ts';
import { nodeOf, ownClosure } from './member-node.ts';
import { hasOldPod, restartsDespiteTaint } from './pod-problems.ts';
import { VOTERS_TO_HIDE_A_STOP } from './quorum.ts';
import { schedulerReportOf } from './scheduler-report.ts';
import type { ClusterView, MemberView } from './view.ts';

/** True if this Pending Pod's member would get no successor, and other nodes may be closed too. */
export function mayStrandLastVoters({ spec }: ClusterView, pod: Pod): boolean {
  const { cordoned, tainted, full, fitting } = schedulerReportOf(pod);
  const areOthersOpen = fitting !== undefined && cordoned + tainted + full <= 1;
  return spec.replicas < VOTERS_TO_HIDE_A_STOP && !areOthersOpen;
}

/** True if the roll could still restart a member whose node is not known to take it back. */
export function hasRiskyRestart(view: ClusterView, stranded: MemberView, pod: Pod): boolean {
  const { full, fitting } = schedulerReportOf(pod);
  const ownFullCount = isOnOpenNode(view, stranded) ? 1 : 0;
  const haveOthersRoom = fitting !== undefined && full <= ownFullCount;
  return view.members
    .filter((member) => member.isPodReady && mayBeRolled(view, member))
    .some((member) => !haveOthersRoom || !isOnOpenNode(view, member));
}

/** True if the member is outdated, and the preflight might not hold its restart back. */
function mayBeRolled(view: ClusterView, member: MemberView): boolean {
  if (!hasOldPod(view, member)) return false;
  const closure = ownClosure(view, member);
  if (closure === 'tainted') return restartsDespiteTaint(view, member);
  return closure === undefined;
}

function isOnOpenNode(view: ClusterView, member: MemberView): boolean {
  return nodeOf(view, member) !== undefined && ownClosure(view, member) === undefined;
}
