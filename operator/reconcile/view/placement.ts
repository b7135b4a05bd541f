// Evaluates how voters are spread over nodes and zones: whether losing one would lose the quorum,
// and which member to remove so that the rest is spread evenly.
import type { ConditionDraft } from '../../api/conditions.ts';
import { quorumOf } from './quorum.ts';
import { type ClusterView, isLeaving, type MemberView } from './view.ts';

/** Kubernetes copies it from the Node to the Pod since 1.35. */
export const LABEL_ZONE = 'topology.kubernetes.io/zone';

type DomainOf = (view: ClusterView, member: MemberView) => string | undefined;

const nodeOf: DomainOf = (_, { pod }) => pod?.spec.nodeName;
export const zoneOf: DomainOf = ({ observed }, { pod }) =>
  observed.nodes?.get(pod?.spec.nodeName ?? '')?.zone ?? pod?.metadata.labels?.[LABEL_ZONE];

/** Undefined unless the quorum is known to depend on a single node or zone. */
export function evaluatePlacement(view: ClusterView): ConditionDraft | undefined {
  const voters = votersOf(view);
  // Two voters tolerate no failure in any placement, so report them only if they are colocated.
  const fatal = Math.max(2, voters.length - quorumOf(voters.length) + 1);
  const domains = [
    ['QuorumOnOneNode', 'on node', nodeOf],
    ['QuorumInOneZone', 'in zone', zoneOf],
  ] as const;
  for (const [reason, where, domainOf] of domains) {
    const crowded = voters.find((member) => sharing(view, member, domainOf) >= fatal);
    if (crowded === undefined) continue;
    const count = `${sharing(view, crowded, domainOf)} of ${voters.length} voters`;
    const message = `${count} are ${where} ${domainOf(view, crowded)}: its loss would take the quorum${moveAdvice(view, crowded, domainOf)}`;
    return { type: 'Protected', status: 'False', reason, message };
  }
  return undefined;
}

/** For the message of Protected: voters that share a node, although its loss leaves a quorum. */
export function sharedNodeText(view: ClusterView): string {
  const crowded = votersOf(view).find((member) => sharing(view, member, nodeOf) > 1);
  if (crowded === undefined) return '';
  return `; voters share the node ${nodeOf(view, crowded)}${moveAdvice(view, crowded, nodeOf)}`;
}

function moveAdvice({ context }: ClusterView, { name }: MemberView, domainOf: DomainOf): string {
  const place = domainOf === nodeOf ? 'node' : 'zone';
  return `. Once another ${place} is free, move one: kubectl delete etcdmember ${name} -n ${context.namespace}`;
}

/** The position of the member's zone in spec.leadership.preferredZones. Other zones come last. */
export function zoneRank(view: ClusterView, member: MemberView): number {
  const zones = view.spec.leadership?.preferredZones ?? [];
  const rank = zones.indexOf(zoneOf(view, member) ?? '');
  return rank < 0 ? zones.length : rank;
}

/** Negative when `a` should leave before `b`: it is in a fuller zone, or on a fuller node. */
export function compareCrowding(view: ClusterView, a: MemberView, b: MemberView): number {
  const fuller = (domainOf: DomainOf): number =>
    sharing(view, b, domainOf) - sharing(view, a, domainOf);
  return fuller(zoneOf) || fuller(nodeOf);
}

/** Voters in the member's node or zone, itself included; 1 when that is unknown. */
function sharing(view: ClusterView, member: MemberView, domainOf: DomainOf): number {
  const domain = domainOf(view, member);
  if (domain === undefined) return 1;
  return votersOf(view).filter((other) => domainOf(view, other) === domain).length;
}

/** Uses the EtcdMembers, so that the result is stable while the member list is unavailable. */
function votersOf({ members }: ClusterView): readonly MemberView[] {
  return members.filter((member) => member.phase === 'Voter' && !isLeaving(member));
}
