// Hibernates a cluster (spec.replicas: 0) and resumes it. All Pods stop, while volumes and
// membership are kept. The cluster therefore resumes without any membership change, and survives
// the loss of a volume while it hibernates.

import { isVolumeGoing } from '../view/pod-problems.ts';
import { changePhase, type Step, withoutMarks } from '../view/step.ts';
import { type ClusterView, isJoining, isLeaving, type MemberView, namesOf } from '../view/view.ts';

export function hibernate(view: ClusterView): Step | undefined {
  if (view.clusterId === undefined) return undefined;
  return view.spec.replicas === 0 ? startHibernation(view) : resume(view);
}

function startHibernation(view: ClusterView): Step | undefined {
  // Remove any learner first (learner.ts), while voters still run to commit the change.
  if (view.list !== undefined && view.members.some(isJoining)) return undefined;
  const awake = view.members.filter(isVotingStill);
  const going = awake.filter(isVolumeGoing);
  if (going.length > 0) {
    const message = `volumes of ${namesOf(going)} are being deleted, and will be lost with their Pods`;
    return { actions: [], reason: 'VolumeTerminating', message, isMoving: false };
  }
  const actions = awake.map((member) =>
    changePhase(view, withoutMarks(member), { phase: 'Dormant' }),
  );
  if (actions.length > 0)
    return { actions, reason: 'Hibernating', message: 'stopping all members' };
  const stopping = view.members.filter(
    ({ phase, pod }) => phase === 'Dormant' && pod !== undefined,
  );
  if (stopping.length === 0) return undefined;
  return {
    actions: [],
    reason: 'Hibernating',
    message: `waiting for ${stopping.length} Pods to terminate`,
  };
}

function resume(view: ClusterView): Step | undefined {
  const actions = view.members
    .filter(({ phase }) => phase === 'Dormant')
    .map((member) => changePhase(view, withoutMarks(member), { phase: 'Voter' }));
  if (actions.length === 0) return undefined;
  return { actions, reason: 'Waking', message: `starting ${actions.length} members` };
}

/**
 * A leaving member that has not been removed yet hibernates too. Its removal is reconsidered when
 * the cluster resumes.
 */
function isVotingStill(member: MemberView): boolean {
  const { phase, object } = member;
  if (phase === 'Voter') return true;
  const canReturn =
    object.status?.removed !== true &&
    object.status?.memberID !== undefined &&
    object.status.leaveReason !== 'JoinFailed';
  return phase !== 'Dormant' && isLeaving(member) && canReturn;
}
