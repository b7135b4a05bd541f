// Decides whether a voter that is down waits for its node. Nothing moves a member back, so a
// replacement beside another voter would turn minutes of maintenance into a lasting risk. If the
// node is cordoned, tainted or full, the first row that applies gives the wait:
//
//    refused writes need the voter, and any node takes a new one  replacement.unhealthyAfter
//    a new member would get a node and zone with no more voters   replacement.unhealthyAfter
//    the node is ready, and no Node is such a place               for as long as that lasts
//    otherwise                                                    six times that field
//
// A node that is only down gets three times that field, if the field is not set and no node is
// free. A deleted node gets no wait.

import { findCondition } from '../../api/conditions.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { parseTime } from '../../api/time.ts';
import { equalPlace, freeNodes, fullerZones, hasAnyPlace, type Place } from './free-place.ts';
import { hasStaticVolume } from './identity.ts';
import { isNodeDeleted, nodeNameOf, nodeOf, ownClosure } from './member-node.ts';
import { admits } from './node-filters.ts';
import { schedulerReportOf } from './scheduler-report.ts';
import { holdsRoll } from './unproven-version.ts';
import { doWritesNeedAbsentVoter } from './usage.ts';
import type { ClusterView, MemberView } from './view.ts';

/**
 * In multiples of replacement.unhealthyAfter, the wait for a closed node that is down, or while it
 * is unknown whether another is free. Half an hour covers a reboot with a firmware update.
 */
const CLOSED_NODE_WAIT_FACTOR = 6;
/** The wait for an uncordoned node that is down while no other is free. It covers a slow reboot. */
const LAST_NODE_WAIT_FACTOR = 3;

export interface NodeWait {
  readonly message: string;
  readonly place: Place;
  /** The time at which the wait ends and the member is replaced. May be infinite. */
  readonly untilMs: number;
}

interface Absence {
  /** The state of the node, as in "is cordoned". */
  readonly state: string;
  readonly place: Place;
  /** The wait in multiples of replacement.unhealthyAfter, if there is certainly no place. */
  readonly waitFactor: number;
}

const PLACE_TEXTS: Readonly<Record<Place, string>> = {
  found: '',
  none: ', and no node is known on which a new member would share its node and zone with no more voters',
  unknown: ', and the operator cannot tell whether another node is free',
};

export function nodeWaitOf(view: ClusterView, member: MemberView): NodeWait | undefined {
  const { pod, object, phase, isVolumeLost } = member;
  if (
    pod === undefined ||
    phase !== 'Voter' ||
    isVolumeLost ||
    view.spec.storage.medium !== 'Disk'
  ) {
    return undefined;
  }
  const absence = absenceOf(view, member, pod);
  if (absence === undefined) return undefined;
  const { state, waitFactor } = absence;
  const place = isUrgent(view, member, pod) ? 'found' : absence.place;
  if (place === 'found' && object.status?.timerPausedAt === undefined) return undefined;
  const node = nodeNameOf(member);
  return {
    message: `the node of ${member.name}${node === undefined ? '' : `, ${node},`} ${state}${placeText(view, member, pod, place)}`,
    place,
    untilMs: endOfWaitMs(view, member, place, waitFactor),
  };
}

function placeText(view: ClusterView, member: MemberView, pod: Pod, place: Place): string {
  const zones = place === 'found' ? [] : fullerZones(view, member, pod);
  if (zones.length === 0) return PLACE_TEXTS[place];
  return `, and a new member would have to move to the zone ${zones.join(' or ')}, which has more voters`;
}

/** While refused writes need the voter, any node will do. */
function isUrgent(view: ClusterView, member: MemberView, pod: Pod): boolean {
  // Without a provisioner, a new member may get no volume. Only a taint, which may be permanent,
  // justifies that risk, and only if the new member can use every node.
  const isStatic = member.claim !== undefined && hasStaticVolume(member.claim);
  const isOnlyTainted = ownClosure(view, member) === 'tainted' && schedulerReportOf(pod).full === 0;
  if (isStatic && !isOnlyTainted) return false;
  return doWritesNeedAbsentVoter(view) && hasAnyPlace(view, member, pod);
}

function endOfWaitMs(
  view: ClusterView,
  member: MemberView,
  place: Place,
  waitFactor: number,
): number {
  const { unhealthyAfterMs } = view.spec;
  const sinceMs = Math.max(
    parseTime(member.object.status?.unhealthySince) ?? view.nowMs,
    parseTime(member.pod?.metadata.creationTimestamp) ?? 0,
  );
  // A place that appears during the wait does not start the timer over.
  if (place === 'found') return sinceMs + unhealthyAfterMs;
  const downMs = Math.max(sinceMs, parseTime(nodeOf(view, member)?.notReadySince) ?? 0);
  if (place === 'none') return downMs + waitFactor * unhealthyAfterMs;
  // One failed read of the Nodes must not end a wait that is already longer than the limit.
  const stranded = findCondition(view.cluster.status?.conditions, 'MemberStranded');
  const doubtMs =
    stranded?.status === 'Unknown' ? parseTime(stranded.lastTransitionTime) : undefined;
  return Math.max(
    downMs + CLOSED_NODE_WAIT_FACTOR * unhealthyAfterMs,
    (doubtMs ?? view.nowMs) + unhealthyAfterMs,
  );
}

function absenceOf(view: ClusterView, member: MemberView, pod: Pod): Absence | undefined {
  if (pod.status?.unschedulable !== true && !member.isNodeLost) return undefined;
  if (isNodeDeleted(view, member)) return undefined;
  const isDown = nodeOf(view, member)?.isReady === false;
  const state = closedState(view, member, pod);
  if (state !== undefined) {
    const place = equalPlace(view, member, pod);
    return isDown
      ? { state: `${state} and not ready`, place, waitFactor: CLOSED_NODE_WAIT_FACTOR }
      : { state, place, waitFactor: Number.POSITIVE_INFINITY };
  }
  if (!isDown || view.cluster.spec.replacement?.unhealthyAfter !== undefined) return undefined;
  // A failure is repaired on time, unless it is certain that no node is free.
  const isLast = view.observed.listedNodes === 'all' && freeNodes(view, member, pod).length === 0;
  return {
    state: 'is not ready',
    place: isLast ? 'none' : 'found',
    waitFactor: LAST_NODE_WAIT_FACTOR,
  };
}

/** Says how the member's node refuses its Pod; undefined if the Pod is down for another reason. */
function closedState(view: ClusterView, member: MemberView, pod: Pod): string | undefined {
  const closure = ownClosure(view, member);
  // Controllers also taint nodes that have failed, so a taint counts only after an eviction.
  if (closure === 'cordoned' || (closure && pod.status?.unschedulable)) return `is ${closure}`;
  const node = nodeOf(view, member);
  const { cordoned, tainted, full } = schedulerReportOf(pod);
  if (node === undefined && cordoned > 0) return 'seems to be cordoned';
  // The first Pod of a roll that fits no node halts the roll instead.
  if (holdsRoll(view, member)) return undefined;
  if (node === undefined) return tainted + full > 0 ? 'may be tainted or full' : undefined;
  return full > 0 && admits(nodeNameOf(member) ?? '', node, pod) ? 'has no room' : undefined;
}
