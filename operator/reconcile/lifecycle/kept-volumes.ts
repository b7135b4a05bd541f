// Adopts the volumes that an earlier cluster of the same name has left, as a StatefulSet does, so
// that its clients never meet an empty store. adopt.ts then derives the members from them.
import type { PersistentVolumeClaim } from '../../api/kube-objects.ts';
import { ANNOTATION_ADOPTED_FROM, LABEL_CLUSTER_UID, LABEL_RELEASED } from '../../api/labels.ts';
import { memberOfClaim } from '../../api/names.ts';
import { type Action, normal } from '../../model/action.ts';
import { sourceOf } from '../backups/restore.ts';
import { membersOfClaims } from '../objects/adopt.ts';
import { isOfCluster } from '../view/identity.ts';
import { withSymptom } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';

/** Excludes volumes of members that had left that cluster, whose data is stale. */
export function keptVolumes({ observed, context }: ClusterView): readonly PersistentVolumeClaim[] {
  return observed.claims.filter((claim) => {
    const { labels, deletionTimestamp } = claim.metadata;
    const uid = clusterOf(claim);
    const isKept =
      uid !== undefined && uid !== context.uid && labels?.[LABEL_RELEASED] === undefined;
    return isKept && deletionTimestamp === undefined && memberOfClaim(claim.metadata) !== undefined;
  });
}

/** Appended to the Ready message; empty if no volumes were kept. */
export function keptText(view: ClusterView): string {
  const names = keptVolumes(view).map(({ metadata }) => metadata.name);
  if (names.length === 0) return '';
  return `; volumes of an earlier cluster of this name are kept and not used: ${names.join(', ')}`;
}

export function adoptVolumes(view: ClusterView): Step | undefined {
  const kept = adoptable(view);
  if (kept.length === 0) return undefined;
  const clusters = new Set(kept.map(clusterOf));
  if (clusters.size > 1) {
    const sets = [...clusters].map((uid = '') => {
      const own = kept.filter((claim) => clusterOf(claim) === uid);
      const [created] = own.map(({ metadata }) => metadata.creationTimestamp).sort();
      const names = own.map(({ metadata }) => metadata.name).join(', ');
      return `created ${created}: ${names} (${deletionOf(view, uid)})`;
    });
    const message = `volumes of several earlier clusters exist; delete all but one set. Oldest first: ${sets.sort().join('; ')}`;
    return { actions: [], reason: 'VolumesAmbiguous', message, isMoving: false };
  }
  const actions = kept.map((claim): Action => {
    const { name, uid = '' } = claim.metadata;
    const labels = { [LABEL_CLUSTER_UID]: view.context.uid };
    const annotations = { [ANNOTATION_ADOPTED_FROM]: clusterOf(claim) ?? '' };
    const event = normal('VolumeAdopted', `took over ${name} of an earlier cluster`);
    return { kind: 'labelClaim', name, uid, labels, annotations, event };
  });
  return { actions, reason: 'Creating', message: `taking over ${kept.length} volumes` };
}

/** Names what the members on adopted volumes need, since the operator cannot see inside those. */
export function awaitAdopted(view: ClusterView): Step | undefined {
  const [member] = view.members;
  if (member === undefined || originsOf(view).size === 0) return undefined;
  const needs = 'a majority of its volumes, and the tls.peer and version that it had';
  const empty = `delete this EtcdCluster, then the volumes (${deletionOf(view, view.context.uid)})`;
  const message = `waiting for ${withSymptom(view, member)}. The earlier cluster of this name needs ${needs}. To start empty instead, ${empty}`;
  return { actions: [], reason: 'Creating', message };
}

/**
 * A cluster whose status was lost has no ID either. With members or volumes of its own, it only
 * completes an adoption that was interrupted.
 */
function adoptable(view: ClusterView): readonly PersistentVolumeClaim[] {
  const { cluster, spec, members, list } = view;
  const hasSource = (sourceOf(view) ?? cluster.spec.bootstrap?.takeover) !== undefined;
  if (hasSource || spec.storage.medium !== 'Disk') return [];
  const isNew = members.length === 0 && list === undefined && membersOfClaims(view).length === 0;
  const origins = originsOf(view);
  return keptVolumes(view).filter((claim) => isNew || origins.has(clusterOf(claim) ?? ''));
}

/** The UIDs of the clusters whose volumes this one has adopted and still uses. */
function originsOf({ observed, context }: ClusterView): ReadonlySet<string> {
  const used = observed.claims.filter(
    (claim) => isOfCluster(claim, context) && claim.metadata.labels?.[LABEL_RELEASED] === undefined,
  );
  return new Set(
    used.flatMap(({ metadata }) => metadata.annotations?.[ANNOTATION_ADOPTED_FROM] ?? []),
  );
}

export function clusterOf({ metadata }: PersistentVolumeClaim): string | undefined {
  return metadata.labels?.[LABEL_CLUSTER_UID];
}

function deletionOf({ context }: ClusterView, clusterUid: string): string {
  return `kubectl delete pvc -n ${context.namespace} -l ${LABEL_CLUSTER_UID}=${clusterUid}`;
}
