// Tells whether a member is down under a version of the Pod that no other member has proven.

import { canonicalJson } from '../../api/hash.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { AGENT_CONTAINER, VOLUME_CONTAINER } from '../../api/names.ts';
import { separatingKeys } from './free-place.ts';
import { hasRiskyRestart, mayStrandLastVoters } from './last-voters.ts';
import { isNodeDeleted, nodeOf } from './member-node.ts';
import { closureOf } from './node-filters.ts';
import { podVersion } from './outcomes.ts';
import { hasFullVolume, hasShortDisk } from './pod-problems.ts';
import { schedulerReportOf } from './scheduler-report.ts';
import type { ClusterView, MemberView } from './view.ts';

/**
 * The Pod version with which an unhealthy member began to fail. For one whose Pod was deleted, that
 * is the version it is rebuilt from.
 */
export function failingWith(view: ClusterView, { pod, object }: MemberView): string {
  const isRebuilt = pod === undefined || pod.metadata.deletionTimestamp !== undefined;
  return object.status?.failingWith ?? (isRebuilt ? view.podVersion : podVersion(pod.metadata));
}

/** True if the member's failure counts against its version, or it is kept for the last voters. */
export function isOnUnprovenVersion(view: ClusterView, member: MemberView): boolean {
  const pod = suspectPod(member);
  if (pod === undefined) return false;
  if (isKeptOutByNode(view, member, pod)) return protectsLastVoters(view, member, pod);
  return isAloneWithVersion(view, member, pod);
}

/** True if only its node keeps the member down, and it is kept to protect the last voters. */
export function isKeptForLastVoters(view: ClusterView, member: MemberView): boolean {
  const pod = suspectPod(member);
  return (
    pod !== undefined && isKeptOutByNode(view, member, pod) && protectsLastVoters(view, member, pod)
  );
}

/** The member's Pod, unless a lost or full volume or a lost node explains its failure. */
function suspectPod(member: MemberView): Pod | undefined {
  const { pod, isVolumeLost, isNodeLost } = member;
  // A roll begins with members that are short of space. If one runs out, the version is innocent.
  const hasSteppedBack = hasShortDisk(member) && member.answer?.disk?.fitness === 'unavailable';
  return isVolumeLost || isNodeLost || hasSteppedBack || hasFullVolume(member) ? undefined : pod;
}

/** True if the roll must wait for this stranded member, or a restart could end the quorum. */
function protectsLastVoters(view: ClusterView, member: MemberView, pod: Pod): boolean {
  if (!mayStrandLastVoters(view, pod)) return false;
  // A successor on another node does not prove that the remaining members can restart.
  return hasRiskyRestart(view, member, pod) || isAloneWithVersion(view, member, pod);
}

/** Other members run, and none of them with a version that this one has failed with. */
function isAloneWithVersion(view: ClusterView, member: MemberView, pod: Pod): boolean {
  const failed = [failingWith(view, member), podVersion(pod.metadata)];
  const running = view.members.flatMap((other) =>
    other !== member && other.isPodReady && other.pod ? podVersion(other.pod.metadata) : [],
  );
  return running.length > 0 && !running.some((version) => failed.includes(version));
}

/** True if the Pod is unschedulable for a reason that its former version would have met too. */
function isKeptOutByNode(view: ClusterView, member: MemberView, pod: Pod): boolean {
  if (pod.status?.unschedulable !== true) return false;
  const { fitting, cordoned, repelled } = schedulerReportOf(pod);
  const proven = view.members.flatMap((other) => (other.isPodReady && other.pod) || []);
  if (repelled === 0 && proven.map(demandsOf).includes(demandsOf(pod))) return true;
  // A version that fits no node would fail in a new member too.
  if (fitting === 0) return false;
  if (isNodeDeleted(view, member)) return true;
  // The scheduler has not tried a new rule for spreading, which it applies after the volume.
  const provenKeys = proven.flatMap(separatingKeys);
  if (separatingKeys(pod).some((key) => !provenKeys.includes(key))) return false;
  const node = nodeOf(view, member);
  if (node === undefined) return cordoned > 0;
  // The former version may have tolerated a taint that this one does not.
  const tolerations = view.members.flatMap((each) => each.pod?.spec.tolerations ?? []);
  return !node.isReady || closureOf(node, tolerations) !== undefined;
}

/** The parts of a Pod by which the scheduler filters nodes, apart from its data volume. */
function demandsOf({ spec }: Pod): string {
  const { affinity, nodeSelector, tolerations, topologySpreadConstraints, overhead } = spec;
  const containers = [...spec.containers, ...(spec.initContainers ?? [])]
    .filter(({ name }) => name !== VOLUME_CONTAINER && name !== AGENT_CONTAINER)
    .map(({ resources, ports }) => [resources, ports]);
  const claims = spec.volumes
    .filter(({ name }) => name !== 'data')
    .flatMap(({ persistentVolumeClaim, ephemeral }) => persistentVolumeClaim ?? ephemeral ?? []);
  const rules = { affinity, nodeSelector, tolerations, topologySpreadConstraints };
  return canonicalJson({ ...rules, overhead, containers, claims });
}
