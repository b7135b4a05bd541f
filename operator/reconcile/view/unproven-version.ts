// Tells whether a member is down under a version of the Pod that no other member has proven. The
// version is blamed unless the volume or the node explains the failure. A member that only its node
// keeps down is a separate case, in which the last voters may need it.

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

/** True if a new member must not take this one's place while the spec stays as it is. */
export function holdsRoll(view: ClusterView, member: MemberView): boolean {
  return isOnUnprovenVersion(view, member) || isKeptForLastVoters(view, member);
}

/** True if the member's failure counts against its version. */
function isOnUnprovenVersion(view: ClusterView, member: MemberView): boolean {
  const pod = suspectPod(member);
  if (pod === undefined || isKeptOutByNode(view, member, pod)) return false;
  return isAloneWithVersion(view, member, pod);
}

/** True if only its node keeps the member down, and it is kept to protect the last voters. */
export function isKeptForLastVoters(view: ClusterView, member: MemberView): boolean {
  const pod = suspectPod(member);
  if (pod === undefined || !isKeptOutByNode(view, member, pod)) return false;
  if (!mayStrandLastVoters(view, pod)) return false;
  // A successor on another node does not prove that the remaining members can restart.
  return hasRiskyRestart(view, member, pod) || isAloneWithVersion(view, member, pod);
}

/** The member's Pod, unless a lost or full volume or a lost node explains its failure. */
function suspectPod(member: MemberView): Pod | undefined {
  const { pod, isVolumeLost, isNodeLost } = member;
  // A roll begins with members that are short of space. If one runs out, the version is innocent.
  const hasSteppedBack = hasShortDisk(member) && member.answer?.disk?.fitness === 'unavailable';
  return isVolumeLost || isNodeLost || hasSteppedBack || hasFullVolume(member) ? undefined : pod;
}

/** Other members run, and none of them with a version that this one has failed with. */
function isAloneWithVersion(view: ClusterView, member: MemberView, pod: Pod): boolean {
  const failed = [failingWith(view, member), podVersion(pod.metadata)];
  const running = view.members.flatMap((other) =>
    other !== member && other.isPodReady && other.pod ? podVersion(other.pod.metadata) : [],
  );
  return running.length > 0 && !running.some((version) => failed.includes(version));
}

/**
 * True if the Pod is unschedulable for a reason that its former version would have met too: it
 * demands the same as a running Pod, or another node may take it while its own is gone or closed.
 */
function isKeptOutByNode(view: ClusterView, member: MemberView, pod: Pod): boolean {
  if (pod.status?.unschedulable !== true) return false;
  const { fitting, repelled } = schedulerReportOf(pod);
  const proven = view.members.flatMap((other) => (other.isPodReady && other.pod) || []);
  if (repelled === 0 && proven.map(demandsOf).includes(demandsOf(pod))) return true;
  // A version that fits no node would fail in a new member too.
  if (fitting === 0) return false;
  // The scheduler has not tried a new rule for spreading, which it applies after the volume.
  const provenKeys = proven.flatMap(separatingKeys);
  const hasNewRule = separatingKeys(pod).some((key) => !provenKeys.includes(key));
  return isNodeDeleted(view, member) || (!hasNewRule && isNodeClosed(view, member, pod));
}

function isNodeClosed(view: ClusterView, member: MemberView, pod: Pod): boolean {
  const node = nodeOf(view, member);
  if (node === undefined) return schedulerReportOf(pod).cordoned > 0;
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
