// Replaces healthy members that cannot be updated in place: a member built from the current spec
// joins, then an old one leaves, until all are new.
//
//    created before replacement.rolloutAfter      moved to other nodes, zones or disks
//    on a volume of another storage class,        volumes keep their class, and only grow
//    or on a larger one than asked for
//    on a volume that somebody has deleted        Kubernetes keeps it until the Pod ends
//    data in memory, Pod built otherwise          such a Pod cannot be recreated in place
import { parseQuantity } from '../../api/quantity.ts';
import { parseTime } from '../../api/time.ts';
import { SHRINK_ROOM_FRACTION } from './limits.ts';
import { hasOldConfig, hasOldImage, isVolumeGoing } from './pod-problems.ts';
import type { Latches } from './step.ts';
import { type ClusterView, type MemberView, stayingVoters } from './view.ts';

/** The current target size: one more than spec.replicas while old members are being replaced. */
export function membersWanted(view: ClusterView): number {
  const isSurging = stayingVoters(view).some((member) => needsNewMember(view, member));
  return view.spec.replicas + (isSurging ? 1 : 0);
}

export function needsNewMember(view: ClusterView, member: MemberView): boolean {
  const { spec } = view;
  if (spec.replicas === 0) return false;
  if (isOlderThanAsked(view, member)) return true;
  if (spec.storage.medium !== 'Disk') {
    return hasOldConfig(view, member) || hasOldImage(view, member);
  }
  const isTooLarge = isLarger(view, member) && !isTooFullToShrink(view, member);
  return isVolumeGoing(member) || hasOtherClass(view, member) || isTooLarge;
}

/** A smaller volume would be full soon. */
export function isTooFullToShrink(view: ClusterView, member: MemberView): boolean {
  const size = parseQuantity(view.spec.storage.size) ?? 0;
  const needed = (member.answer?.dbSizeBytes ?? 0) / SHRINK_ROOM_FRACTION;
  return isLarger(view, member) && needed > size;
}

/**
 * Retains the size that the operator last requested, while volumes remain to be shrunk. A volume
 * that was manually expanded beyond that size is left alone.
 */
export function keptVolumeSize(view: ClusterView): Latches {
  const { cluster, spec, members } = view;
  const before = cluster.status?.volumeSize;
  const isKept = before !== undefined && members.some((member) => isLarger(view, member));
  return spec.storage.medium === 'Disk' ? { volumeSize: isKept ? before : spec.storage.size } : {};
}

function isLarger({ cluster, spec }: ClusterView, { claim }: MemberView): boolean {
  const has = parseQuantity(claim?.spec.resources.requests.storage ?? '0') ?? 0;
  const wanted = parseQuantity(spec.storage.size) ?? Number.MAX_SAFE_INTEGER;
  const asked = parseQuantity(cluster.status?.volumeSize ?? '0') ?? 0;
  return has > wanted && has <= asked;
}

function hasOtherClass({ spec }: ClusterView, { claim }: MemberView): boolean {
  const { storageClassName } = spec.storage;
  if (storageClassName === undefined || claim === undefined) return false;
  return claim.spec.storageClassName !== storageClassName;
}

function isOlderThanAsked({ spec, nowMs }: ClusterView, { object }: MemberView): boolean {
  const createdMs = parseTime(object.metadata.creationTimestamp) ?? nowMs;
  return spec.rolloutAfterMs <= nowMs && createdMs < spec.rolloutAfterMs;
}
