// Removes a member. Each stage is derived from the observed state, so it can be interrupted
// anywhere:
//
//    in the list and leading -> transfer leadership
//    in the list             -> remove from the list, if the quorum allows it; then delete the Pod
//    out, Pod there          -> delete the Pod, wait until it is gone
//    out, claim there        -> delete the claim, if retention says so
//    nothing left            -> release the EtcdMember
//
// Cleanup after the removal blocks no other work: a Pod on a dead node may take hours to terminate.
import type { LeaveReason } from '../../api/etcd-member.ts';
import type { PersistentVolumeClaim } from '../../api/kube-objects.ts';
import { LABEL_RELEASED } from '../../api/labels.ts';
import { memberOfClaim } from '../../api/names.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import { preflight } from '../checks/preflight.ts';
import { deletePod } from '../objects/pods.ts';
import { isOfCluster } from '../view/identity.ts';
import { changePhase, type Step, withoutMarks } from '../view/step.ts';
import {
  type ClusterView,
  isJoining,
  isLeaving,
  type MemberView,
  stayingVoters,
} from '../view/view.ts';
import { moveLeader, successorsOf } from './successors.ts';

/** Cleans up after all removed members at once. */
export function cleanUpRemoved(view: ClusterView): readonly Action[] {
  const leaving = view.members.filter((member) => isLeaving(member) && isOut(view, member));
  return [
    ...leaving.flatMap((member) => inChain(member.name, cleanUp(view, member))),
    ...cleanUpUnrecorded(view),
    ...releaseRecords(view),
  ];
}

/**
 * Handles a deleted EtcdMember whose member cannot be replaced, because it is the only voter or is
 * hibernating. The deletion completes, and adopt.ts recreates the object.
 */
function releaseRecords({ members, counts, clusterId }: ClusterView): readonly Action[] {
  // Until the ID is latched, the EtcdMember is the only evidence that a cluster exists.
  if (clusterId === undefined) return [];
  return members
    .filter(
      ({ object, phase, listed }) =>
        object.metadata.deletionTimestamp !== undefined &&
        (phase === 'Dormant' || (listed?.isLearner === false && counts.voters === 1)),
    )
    .map(({ name, object }) => {
      const event = warning(
        'MemberDeleted',
        `${name} remains a member; only its EtcdMember object is deleted`,
      );
      return { kind: 'releaseMember', name, uid: object.metadata.uid ?? '', chain: name, event };
    });
}

/**
 * Cleans up Pods and volumes whose member is not listed and whose EtcdMember was force-deleted.
 * Pods are created only for listed members, so this never affects a member that is about to join.
 */
function cleanUpUnrecorded({
  observed,
  members,
  list,
  listedNames,
  clusterId,
  context,
}: ClusterView): readonly Action[] {
  if (list === undefined || clusterId === undefined) return [];
  const recorded = new Set(members.map(({ name }) => name));
  const isNobodys = (member: string | undefined): boolean =>
    member !== undefined && !recorded.has(member) && !listedNames.has(member);
  const pods = observed.pods
    .filter(({ metadata }) => isNobodys(metadata.name) && metadata.deletionTimestamp === undefined)
    .map((pod) => deletePod(pod, 'it has no member'));
  const claims = observed.claims
    .filter(
      (claim) =>
        isOfCluster(claim, context) &&
        claim.metadata.labels?.[LABEL_RELEASED] === undefined &&
        claim.metadata.deletionTimestamp === undefined &&
        isNobodys(memberOfClaim(claim.metadata)),
    )
    .map((claim) => releaseClaim(claim, memberOfClaim(claim.metadata) ?? ''));
  return [...pods, ...claims].map((action) => ({ ...action, chain: action.name }));
}

/**
 * Performs the membership change for one member. Returns undefined if that would endanger the
 * quorum, so that repairs run first.
 */
export function continueRemoval(view: ClusterView): Step | undefined {
  for (const member of view.members) {
    if (!isLeaving(member) || member.listed === undefined || member.phase === 'Dormant') continue;
    const step = cancelLeaving(view, member) ?? removeMember(view, member);
    if (step !== undefined) return step;
  }
  return undefined;
}

/**
 * True if the member is certainly not in the list: it is recorded as removed, or was never added.
 */
function isOut(view: ClusterView, { object, listed }: MemberView): boolean {
  if (object.status?.removed === true) return true;
  return view.list !== undefined && listed === undefined && object.status?.memberID === undefined;
}

/** Cancels a pending removal if the scale-in was reverted or the unhealthy member has recovered. */
function cancelLeaving(view: ClusterView, member: MemberView): Step | undefined {
  const { object, listed, isHealthy, name } = member;
  if (listed?.isLearner !== false || object.metadata.deletionTimestamp !== undefined) {
    return undefined;
  }
  const reason = object.status?.leaveReason;
  const joining = view.members.filter(isJoining).length;
  const isWanted = stayingVoters(view).length + joining < view.spec.replicas;
  const isPointless =
    (reason === 'ScaleIn' && isWanted) || (reason === 'Unhealthy' && isHealthy && isWanted);
  if (!isPointless || member.isVolumeLost) return undefined;
  const event = normal('PhaseChanged', `canceled the removal of ${name}`);
  return {
    actions: [changePhase(view, withoutMarks(member), { phase: 'Voter' }, event)],
    reason: 'ScalingOut',
    message: `${name} stays`,
  };
}

function removeMember(view: ClusterView, member: MemberView): Step | undefined {
  const { listed, name } = member;
  if (listed === undefined || view.clusterId === undefined) return undefined;
  const reason = member.phase === 'Replacing' ? 'Replacing' : 'ScalingIn';
  if (preflight(view, member, 'completeRemoval') !== undefined) return undefined;
  if (member.isLeader) return moveLeader(view, member, reason, successorsOf(view)[0]);
  const why = member.object.status?.leaveReason ?? 'Removed';
  const event = normal('MemberRemoved', `removed ${name} (${listed.id}): ${why}`);
  const remove: Action = { kind: 'memberRemove', memberId: listed.id, event };
  return {
    // A removed member exits, and would be restarted until its Pod is deleted. If the removal
    // fails, the deletion is skipped.
    actions: [remove, ...deletePodOf(member)],
    reason,
    message: `removing ${name}`,
  };
}

function cleanUp(view: ClusterView, member: MemberView): readonly Action[] {
  const { pod, claim, object, name } = member;
  if (pod !== undefined) return deletePodOf(member);
  if (claim !== undefined && !isVolumeKept(view, object.status?.leaveReason)) {
    if (claim.metadata.deletionTimestamp !== undefined) return [];
    const { name: claimName, uid = '' } = claim.metadata;
    const event = normal('VolumeDeleted', `deleted ${claimName}: ${name} left`);
    return [{ kind: 'deleteClaim', name: claimName, uid, event }];
  }
  if (claim !== undefined && claim.metadata.labels?.[LABEL_RELEASED] === undefined) {
    return [releaseClaim(claim, name)];
  }
  const event = normal('MemberDeleted', `${name} is gone`);
  return [{ kind: 'releaseMember', name, uid: object.metadata.uid ?? '', event }];
}

function deletePodOf({ pod, name, object }: MemberView): readonly Action[] {
  const isThere = pod !== undefined && pod.metadata.deletionTimestamp === undefined;
  const level = object.status?.leaveReason === 'ScaleIn' ? normal : warning;
  return isThere ? [deletePod(pod, `${name} left`, level)] : [];
}

/**
 * Marks a volume so that it is never used again. Three removed members out of five, unaware of
 * their removal, could elect a leader.
 */
function releaseClaim(
  { metadata }: PersistentVolumeClaim,
  member: string,
): Action & { readonly kind: 'labelClaim' } {
  const { name, uid = '' } = metadata;
  const event = normal('VolumeReleased', `kept ${name} of ${member}, which left`);
  return { kind: 'labelClaim', name, uid, labels: { [LABEL_RELEASED]: 'true' }, event };
}

/**
 * A member that was removed or deleted externally keeps its volume. A member that never voted has
 * no data worth keeping.
 */
function isVolumeKept({ spec }: ClusterView, reason: LeaveReason | undefined): boolean {
  if (reason === 'JoinFailed') return false;
  if (reason === undefined || reason === 'Removed') return true;
  return spec.storage.whenScaled === 'Retain';
}
