// Finds the volumes left by an earlier cluster of the same name. By default a new cluster starts
// empty and reports them. With bootstrap.adoptVolumes it adopts them before creating its first
// member, and adopt.ts derives the members from them.
import type { PersistentVolumeClaim } from '../../api/kube-objects.ts';
import { LABEL_CLUSTER_UID, LABEL_RELEASED } from '../../api/labels.ts';
import { memberOfClaim } from '../../api/names.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';

/** Excludes volumes of members that had left that cluster, whose data is stale. */
export function keptVolumes({ observed, context }: ClusterView): readonly PersistentVolumeClaim[] {
  return observed.claims.filter(({ metadata }) => {
    const { labels, deletionTimestamp } = metadata;
    const uid = labels?.[LABEL_CLUSTER_UID];
    const isKept =
      uid !== undefined && uid !== context.uid && labels?.[LABEL_RELEASED] === undefined;
    return isKept && deletionTimestamp === undefined && memberOfClaim(metadata) !== undefined;
  });
}

/** Appended to the Ready message; empty if no volumes were kept. */
export function keptText(view: ClusterView): string {
  const names = keptVolumes(view).map(({ metadata }) => metadata.name);
  if (names.length === 0) return '';
  return `; volumes of an earlier cluster of this name are kept and not used: ${names.join(', ')}`;
}

/** Warns when a cluster starts empty although an earlier cluster of its name left data. */
export function noteKept(view: ClusterView): readonly Action[] {
  const names = keptVolumes(view).map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  const how = `to use them, delete this EtcdCluster, then its own volumes (${deletionOf(view, view.context.uid)}), and create it with bootstrap.adoptVolumes`;
  const event = warning('VolumesKept', `starting empty, without using ${names.join(', ')}; ${how}`);
  return [{ kind: 'recordEvent', event }];
}

export function adoptVolumes(view: ClusterView): Step | undefined {
  const kept = view.spec.adoptVolumes ? keptVolumes(view) : [];
  if (kept.length === 0) return undefined;
  const clusters = new Set(kept.map(({ metadata }) => metadata.labels?.[LABEL_CLUSTER_UID]));
  if (clusters.size > 1) {
    const sets = [...clusters].map((uid = '') => {
      const own = kept.filter(({ metadata }) => metadata.labels?.[LABEL_CLUSTER_UID] === uid);
      const [created] = own.map(({ metadata }) => metadata.creationTimestamp).sort();
      const names = own.map(({ metadata }) => metadata.name).join(', ');
      return `created ${created}: ${names} (${deletionOf(view, uid)})`;
    });
    const message = `volumes of several earlier clusters exist; delete all but one set. Oldest first: ${sets.sort().join('; ')}`;
    return { actions: [], reason: 'VolumesAmbiguous', message, isMoving: false };
  }
  const actions = kept.map(({ metadata: { name, uid = '' } }): Action => {
    const labels = { [LABEL_CLUSTER_UID]: view.context.uid };
    const event = normal('VolumeAdopted', `took over ${name} of an earlier cluster`);
    return { kind: 'labelClaim', name, uid, labels, event };
  });
  return { actions, reason: 'Creating', message: `taking over ${kept.length} volumes` };
}

function deletionOf({ context }: ClusterView, clusterUid: string): string {
  return `kubectl delete pvc -n ${context.namespace} -l ${LABEL_CLUSTER_UID}=${clusterUid}`;
}
