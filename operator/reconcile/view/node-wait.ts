// Decides whether a voter that is down waits for its node. Nothing moves a member back, so a
// replacement beside another voter would turn minutes of maintenance into a lasting risk. Unless a
// new member would be placed as well, the wait is:
//
//    the node is ready, but cordoned or full       for as long as that lasts
//    it is cordoned, and down or unreadable        six times replacement.unhealthyAfter
//    it is down, and that field is not set         three times
//    it is deleted                                 none
import type { PassedOn, Pod } from '../../api/kube-objects.ts';
import { recordOf } from '../../api/pod-rules.ts';
import { parseTime } from '../../api/time.ts';
import type { ObservedNode } from '../../model/observed.ts';
import { CORDONED_NODE_WAIT_FACTOR, LAST_NODE_WAIT_FACTOR } from './limits.ts';
import { zoneOf } from './placement.ts';
import { isOnUnprovenVersion } from './unproven-version.ts';
import { type ClusterView, type MemberView, stayingVoters } from './view.ts';

/** The scheduler counts the nodes by the first of its filters that refused them. */
const CORDONED = /node\(s\) were unschedulable/;
const FULL = /Insufficient |Too many pods/;
/** Volumes are filtered after cordons, taints, node affinity and resources. */
const ONLY_THE_VOLUME =
  /(\d+) node\(s\) (?:had volume node affinity conflict|didn't match PersistentVolume's node affinity)/;

const CORDON: PassedOn = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

export interface NodeWait {
  readonly message: string;
  /** The time at which the wait ends and the member is replaced. May be infinite. */
  readonly untilMs: number;
}

export function nodeWaitOf(view: ClusterView, member: MemberView): NodeWait | undefined {
  const { pod, object, phase, isVolumeLost } = member;
  const { storage, unhealthyAfterMs } = view.spec;
  if (pod === undefined || phase !== 'Voter' || isVolumeLost || storage.medium !== 'Disk') {
    return undefined;
  }
  const absence = absenceOf(view, member, pod);
  if (absence === undefined) return undefined;
  const sinceMs = Math.max(
    parseTime(object.status?.unhealthySince) ?? view.nowMs,
    parseTime(pod.metadata.creationTimestamp) ?? 0,
  );
  if (absence.hasOtherPlace) {
    // A place that appears during the wait does not start the timer over.
    if (object.status?.timerPausedAt === undefined) return undefined;
    return { message: absence.text, untilMs: sinceMs + unhealthyAfterMs };
  }
  const downMs = Math.max(sinceMs, parseTime(nodeOf(view, member)?.notReadySince) ?? 0);
  return {
    message: `${absence.text}, and no node is known on which a new member would be placed as well`,
    untilMs: downMs + absence.waitFactor * unhealthyAfterMs,
  };
}

/** True if a new Pod of this member could not return to its node. */
export function isOnCordonedNode(view: ClusterView, member: MemberView): boolean {
  const { pod } = member;
  return pod !== undefined && nodeOf(view, member)?.isCordoned === true && !tolerates(pod, CORDON);
}

interface Absence {
  readonly text: string;
  readonly waitFactor: number;
  readonly hasOtherPlace: boolean;
}

function absenceOf(view: ClusterView, member: MemberView, pod: Pod): Absence | undefined {
  const { unschedulable = false, problem = '' } = pod.status ?? {};
  if (!unschedulable && !member.isNodeLost) return undefined;
  const [name, node] = [nodeNameOf(member), nodeOf(view, member)];
  const absence = (text: string, waitFactor: number): Absence => ({
    text: `the node of ${member.name}${name === undefined ? '' : `, ${name},`} ${text}`,
    waitFactor,
    hasOtherPlace: hasEqualPlace(view, member, pod),
  });
  if (node === undefined) {
    const { nodes, unreadNodes = [] } = view.observed;
    const isUnread = unreadNodes.includes(name ?? '');
    const isDeleted = name !== undefined && !isUnread && (nodes?.size ?? 0) > 0;
    if (isDeleted || !CORDONED.test(problem)) return undefined;
    // One failed request must not end a wait that is already longer than the limit.
    const waitFactor = isUnread ? Number.POSITIVE_INFINITY : CORDONED_NODE_WAIT_FACTOR;
    return absence('seems to be cordoned', waitFactor);
  }
  if (isOnCordonedNode(view, member)) {
    return node.isReady
      ? absence('is cordoned', Number.POSITIVE_INFINITY)
      : absence('is cordoned and not ready', CORDONED_NODE_WAIT_FACTOR);
  }
  if (node.isReady) {
    // The first Pod of a roll that fits no node halts the roll instead.
    const isFull = FULL.test(problem) && !isOnUnprovenVersion(view, member);
    return isFull ? absence('has no room', Number.POSITIVE_INFINITY) : undefined;
  }
  if (view.cluster.spec.replacement?.unhealthyAfter !== undefined) return undefined;
  // A failure is repaired on time, unless it is certain that no node is free.
  const hasOtherPlace =
    view.observed.listedNodes !== 'all' || freeNodes(view, member, pod).length > 0;
  return { ...absence('is not ready', LAST_NODE_WAIT_FACTOR), hasOtherPlace };
}

/** True only with evidence that a new member would get a node and a zone that are no fuller. */
function hasEqualPlace(view: ClusterView, member: MemberView, pod: Pod): boolean {
  const others = stayingVoters(view).filter((other) => other !== member);
  const usedNodes = new Set(others.map(nodeNameOf));
  const fitting = ONLY_THE_VOLUME.exec(pod.status?.problem ?? '')?.[1];
  const hasFittingNode = Number(fitting) > usedNodes.size;
  const zones = others.flatMap((other) => zoneOf(view, other) ?? []);
  if (view.observed.listedNodes === undefined) return hasFittingNode && new Set(zones).size <= 1;
  // Only the scheduler evaluates resources and node affinity.
  const needsScheduler =
    fitting !== undefined ||
    FULL.test(pod.status?.problem ?? '') ||
    'requiredDuringSchedulingIgnoredDuringExecution' in
      recordOf(pod.spec.affinity?.['nodeAffinity']);
  if (needsScheduler && !hasFittingNode) return false;
  const votersIn = (zone: string | undefined): number => zones.filter((it) => it === zone).length;
  const before = votersIn(nodeOf(view, member)?.zone);
  return freeNodes(view, member, pod).some(({ zone }) => votersIn(zone) <= before);
}

/** The other nodes that admit the Pod, and have no more of the other voters than its own. */
function freeNodes(view: ClusterView, member: MemberView, pod: Pod): readonly ObservedNode[] {
  const own = nodeNameOf(member);
  const votersOn = (name: string | undefined): number =>
    stayingVoters(view).filter((other) => other !== member && nodeNameOf(other) === name).length;
  return [...(view.observed.nodes ?? [])]
    .filter(([name, node]) => name !== own && admits(node, pod) && votersOn(name) <= votersOn(own))
    .map(([, node]) => node);
}

function admits({ isReady, isCordoned, labels, taints = [] }: ObservedNode, pod: Pod): boolean {
  return (
    isReady &&
    isCordoned !== true &&
    Object.entries(pod.spec.nodeSelector ?? {}).every(([key, value]) => labels?.[key] === value) &&
    taints.every((taint) => taint['effect'] === 'PreferNoSchedule' || tolerates(pod, taint))
  );
}

/** An empty key or effect of a toleration matches all. */
function tolerates({ spec }: Pod, taint: PassedOn): boolean {
  return (spec.tolerations ?? []).some(
    ({ key, effect, operator, value = '' }) =>
      (!key || key === taint['key']) &&
      (!effect || effect === taint['effect']) &&
      (operator === 'Exists' || value === (taint['value'] ?? '')),
  );
}

function nodeOf({ observed }: ClusterView, member: MemberView): ObservedNode | undefined {
  return observed.nodes?.get(nodeNameOf(member) ?? '');
}

function nodeNameOf({ pod, object }: MemberView): string | undefined {
  return pod?.spec.nodeName ?? object.status?.nodeName;
}
