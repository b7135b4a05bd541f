// The volumes of a restore in place. A released volume is never adopted or started, so the new one
// counts as released until its member has booted, and the old ones stop being released on an abort.
import { USED_VOLUME } from '../../../lib/base/used-volume.ts';
import type { PersistentVolumeClaim } from '../../api/kube-objects.ts';
import {
  ANNOTATION_RESTORED,
  ANNOTATION_VOLUME_UID,
  LABEL_RELEASED,
  RELEASED_FOR_RESTORE,
} from '../../api/labels.ts';
import { claimName, memberOfClaim } from '../../api/names.ts';
import { type Action, normal } from '../../model/action.ts';
import { buildClaim } from '../../specs/pvc.ts';
import { agentEnd, restoredBy } from '../backups/report.ts';
import type { Restoring } from '../backups/restore.ts';
import { hasStaticVolume, isOfCluster } from '../view/identity.ts';
import { type ClusterView, isJoining, isLeaving } from '../view/view.ts';

export function buildStagedClaim({ context }: ClusterView, member: string): PersistentVolumeClaim {
  const claim = buildClaim(context, member);
  const labels = { ...claim.metadata.labels, [LABEL_RELEASED]: RELEASED_FOR_RESTORE };
  return { ...claim, metadata: { ...claim.metadata, labels } };
}

export function stagedClaim(
  view: ClusterView,
  { member = '' }: Restoring,
): PersistentVolumeClaim | undefined {
  return stagedClaims(view).find(({ metadata }) => metadata.name === claimName(member));
}

function stagedClaims({ observed, context }: ClusterView): readonly PersistentVolumeClaim[] {
  return observed.claims.filter(
    (claim) =>
      isOfCluster(claim, context) &&
      claim.metadata.labels?.[LABEL_RELEASED] === RELEASED_FOR_RESTORE,
  );
}

/**
 * A staged volume becomes an ordinary one when its member boots. If no restore needs it, it is
 * deleted, unless it may hold data that the restore did not write.
 */
export function reconcileStagedClaims(view: ClusterView): readonly Action[] {
  const { cluster, members, observed, listedNames } = view;
  const { member: wanted, aborted } = cluster.status?.restoring ?? {};
  return stagedClaims(view).flatMap((claim): readonly Action[] => {
    const { name, uid = '', deletionTimestamp } = claim.metadata;
    const owner = memberOfClaim(claim.metadata);
    if (owner === undefined || deletionTimestamp !== undefined) return [];
    const member = members.find((each) => each.name === owner);
    if (member !== undefined) return member.isBooted && !isLeaving(member) ? [reclaim(claim)] : [];
    const isUsed =
      listedNames.has(owner) || observed.pods.some(({ metadata }) => metadata.name === owner);
    if (isUsed) return [];
    if (owner === wanted && aborted !== true) return markRestored(view, claim);
    const doubt = whyKept(view, claim);
    if (doubt !== undefined) {
      const event = normal('VolumeReleased', `kept ${name}: ${doubt}`);
      const labels = { [LABEL_RELEASED]: 'true' };
      return [{ kind: 'labelClaim', name, uid, labels, chain: name, event }];
    }
    const event = normal('VolumeDeleted', `deleted ${name}: its restore has ended`);
    return [{ kind: 'deleteClaim', name, uid, chain: name, event }];
  });
}

/** Copies the evidence of a verified restore to the claim, which outlasts status.restoring. */
function markRestored(
  { cluster }: ClusterView,
  { metadata }: PersistentVolumeClaim,
): readonly Action[] {
  const { name, uid = '' } = metadata;
  const isMarked = metadata.annotations?.[ANNOTATION_RESTORED] !== undefined;
  if (isMarked || cluster.status?.restoring?.volumeUID !== uid) return [];
  const annotations = { [ANNOTATION_RESTORED]: 'true' };
  const event = normal('VolumeMarked', `${name} has the restored data`);
  return [{ kind: 'labelClaim', name, uid, labels: {}, annotations, chain: name, event }];
}

/** Undefined only with evidence that the claim holds nothing but the work of its restore. */
function whyKept(
  { cluster, observed }: ClusterView,
  claim: PersistentVolumeClaim,
): string | undefined {
  const { name, uid = '', annotations } = claim.metadata;
  const pod = observed.restorePods?.find(
    ({ metadata }) => metadata.annotations?.[ANNOTATION_VOLUME_UID] === uid,
  );
  const source = pod && agentEnd(pod)?.isSuccess ? restoredBy(pod)?.file : undefined;
  const isRefused =
    pod?.status?.report?.includes(USED_VOLUME) ||
    cluster.status?.lastRestore?.message.startsWith(claimFailure(name, USED_VOLUME));
  if (isRefused) return USED_VOLUME;
  const isUnnamed = claim.spec.volumeName === undefined;
  const wasEmpty = isUnnamed ? claim.status?.phase !== 'Bound' : !hasStaticVolume(claim);
  const isRestored = source !== undefined || annotations?.[ANNOTATION_RESTORED] !== undefined;
  if (wasEmpty || isRestored) return undefined;
  return 'its volume may hold earlier data; delete the claim if it does not';
}

/** A format: status.lastRestore stores it, and an operator of another release may read it. */
export function claimFailure(claim: string, why: string): string {
  return `${claim}: ${why}`;
}

/** The remaining volumes of the cluster that the restore replaces. */
export function previousClaims(
  { observed, context }: ClusterView,
  { previous }: Restoring,
): readonly PersistentVolumeClaim[] {
  const names = new Set(previous?.members.map(claimName));
  return observed.claims.filter(
    (claim) =>
      names.has(claim.metadata.name) &&
      isOfCluster(claim, context) &&
      claim.metadata.deletionTimestamp === undefined,
  );
}

export function reclaimPrevious(view: ClusterView): readonly Action[] {
  return previousClaims(view, view.cluster.status?.restoring ?? {})
    .filter(({ metadata }) => metadata.labels?.[LABEL_RELEASED] !== undefined)
    .map(reclaim);
}

/**
 * Labels the volumes of a deleted cluster before its EtcdMembers are removed, so that a later
 * cluster of its name adopts those that hold its data. This excludes blank volumes, and includes
 * the old volumes of an unfinished restore.
 */
export function markForAdoption(view: ClusterView): readonly Action[] {
  const isUnborn = view.clusterId === undefined && view.cluster.status?.restoring !== undefined;
  const blank = view.members.flatMap((member) => {
    const isBlank =
      (isJoining(member) && !member.isBooted) || (isUnborn && member.object.spec.seed);
    const isMarked = member.claim?.metadata.labels?.[LABEL_RELEASED] !== undefined;
    return isBlank && !isMarked ? (member.claim ?? []) : [];
  });
  return [
    ...blank.map(({ metadata: { name, uid = '' } }): Action => {
      const event = normal('VolumeReleased', `kept ${name}, which has no data of the cluster`);
      return { kind: 'labelClaim', name, uid, labels: { [LABEL_RELEASED]: 'true' }, event };
    }),
    ...reclaimPrevious(view),
  ];
}

function reclaim({ metadata: { name, uid = '' } }: PersistentVolumeClaim): Action {
  const event = normal('VolumeAdopted', `${name} has the data of the cluster`);
  return { kind: 'labelClaim', name, uid, labels: { [LABEL_RELEASED]: null }, chain: name, event };
}
