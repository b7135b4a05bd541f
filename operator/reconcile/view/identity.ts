// Matches entries of the member list to members and volumes. Users may change peer URLs with
// etcdctl or remove labels, neither of which changes identity. The recorded member ID therefore
// takes precedence over the URL, the URL over the member's name in etcd, and a volume's UID over
// its labels.
import type { EtcdMember } from '../../api/etcd-member.ts';
import type { PersistentVolumeClaim } from '../../api/kube-objects.ts';
import {
  ANNOTATION_ADOPTED_FROM,
  ANNOTATION_VOUCHED,
  LABEL_CLUSTER_UID,
  LABEL_RELEASED,
} from '../../api/labels.ts';
import { claimName, memberOfClaim, memberOfPeerUrl } from '../../api/names.ts';
import type { ListedMember, Observed, ObservedObjects } from '../../model/observed.ts';
import type { ClusterContext } from '../../specs/context.ts';

/** List entries by member name, and the entries that match no member of this cluster. */
export interface Identified {
  readonly entries: ReadonlyMap<string, ListedMember>;
  readonly unknownMembers: readonly ListedMember[];
}

export function identify(
  list: readonly ListedMember[],
  objects: ObservedObjects,
  context: ClusterContext,
): Identified {
  const names = knownNames(objects, context);
  const recorded = new Map(
    objects.members.map(({ metadata, status }) => [status?.memberID, metadata.name]),
  );
  const signs: readonly ((entry: ListedMember) => string | undefined)[] = [
    ({ id }) => recorded.get(id),
    (entry) => memberOfUrls(context, entry),
    ({ name }) => (names.has(name) ? name : undefined),
  ];
  const entries = new Map<string, ListedMember>();
  let rest = list;
  for (const sign of signs) {
    const unknown: ListedMember[] = [];
    for (const entry of rest) {
      const member = sign(entry);
      // If two entries match one member, the stronger match wins.
      if (member === undefined || entries.has(member)) unknown.push(entry);
      else entries.set(member, entry);
    }
    rest = unknown;
  }
  return { entries, unknownMembers: rest };
}

/** Names of members that have an EtcdMember, a Pod or a volume. */
function knownNames(
  { members, pods, claims }: ObservedObjects,
  context: ClusterContext,
): ReadonlySet<string> {
  return new Set([
    ...members.map(({ metadata }) => metadata.name),
    ...pods.map(({ metadata }) => metadata.name),
    ...claims
      .filter((claim) => isOfCluster(claim, context))
      .flatMap(({ metadata }) => memberOfClaim(metadata) ?? []),
  ]);
}

export function memberOfUrls(context: ClusterContext, entry: ListedMember): string | undefined {
  for (const url of entry.peerUrls) {
    const member = memberOfPeerUrl(context.name, context.namespace, url);
    if (member !== undefined) return member;
  }
  return undefined;
}

/**
 * A first member that started on a used volume gives its own name to another cluster's member. Only
 * ID and peer URL, which are part of the data, show that.
 */
export function isSeedOnOtherData(
  { seedId, members, memberList }: Observed,
  context: ClusterContext,
): boolean {
  const [seed, ...others] = members;
  if (seedId === undefined || memberList.kind !== 'known') return false;
  if (seed?.spec.seed !== true || seed.status?.booted === true || others.length > 0) return false;
  return !memberList.entries.some(
    (entry) => entry.id === seedId || memberOfUrls(context, entry) === seed.metadata.name,
  );
}

/** The volume of a member: the very one that was recorded, or the one that was created for it. */
export function claimOf(
  { metadata, spec, status }: EtcdMember,
  claims: readonly PersistentVolumeClaim[],
  context: ClusterContext,
): PersistentVolumeClaim | undefined {
  const claim = claims.find((each) => each.metadata.name === claimName(metadata.name));
  if (claim === undefined) return undefined;
  const isRecorded = claim.metadata.uid === status?.volumeUID && status?.volumeUID !== undefined;
  // A recreated EtcdMember has no record. If the labels are gone too, only the name is left.
  const isUnmarked = claim.metadata.labels?.[LABEL_CLUSTER_UID] === undefined;
  const isFoundAgain = spec.adopted === true && status?.volumeUID === undefined && isUnmarked;
  const isOwn = isRecorded || isVouched(status, claim) || isOfCluster(claim, context);
  return isOwn || isFoundAgain ? claim : undefined;
}

/** True if an annotation declares that this volume holds the data of the recorded one. */
export function isVouched(
  status: EtcdMember['status'],
  claim: PersistentVolumeClaim | undefined,
): boolean {
  const vouched = claim?.metadata.annotations?.[ANNOTATION_VOUCHED];
  return vouched !== undefined && vouched === status?.volumeUID;
}

/** Compares the UID label, which differs on volumes of an earlier cluster of the same name. */
export function isOfCluster({ metadata }: PersistentVolumeClaim, context: ClusterContext): boolean {
  return metadata.labels?.[LABEL_CLUSTER_UID] === context.uid;
}

/** The UIDs of the deleted clusters whose volumes this one has adopted and still uses. */
export function originsOf({ claims, cluster }: ObservedObjects): ReadonlySet<string> {
  const origins = claims.flatMap(({ metadata: { labels = {}, annotations = {} } }) => {
    const isUsed =
      labels[LABEL_CLUSTER_UID] === cluster.metadata.uid && !(LABEL_RELEASED in labels);
    return isUsed ? (annotations[ANNOTATION_ADOPTED_FROM] ?? []) : [];
  });
  return new Set(origins);
}

/**
 * True if the claim is bound to a volume that existed before. A provisioner names a new, empty
 * volume after the UID of its claim.
 */
export function hasStaticVolume({ metadata, spec }: PersistentVolumeClaim): boolean {
  return spec.volumeName?.endsWith(metadata.uid ?? '') === false;
}
