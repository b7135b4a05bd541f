// The defaults that make a new cluster ready for a program: authentication, and the compaction that
// its users may not ask for. Only an empty cluster with `auto` certificates gets them, since any
// other may have clients without a user, or history that somebody needs.

import { callsAsRoot } from '../../api/auth.ts';
import { DEFAULTS } from '../../api/defaults.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { ANNOTATION_COMPACTION, LABEL_ROLE } from '../../api/labels.ts';
import type { ObservedObjects } from '../../model/observed.ts';
import { originsOf } from '../view/identity.ts';
import { continuedPods } from '../view/ownership.ts';
import { LABEL_RESTORE } from './earlier-cluster.ts';
import { continuedVolumes, keptVolumes, ownVolumes } from './kept-volumes.ts';

/** Sets status.defaultCompaction, and requests authentication until the cluster has an ID. */
export function withNewDefaults(observed: ObservedObjects): EtcdCluster {
  const { cluster, members } = observed;
  const { spec, status } = cluster;
  const [recorded] = [...continuedPods(observed), ...continuedVolumes(observed)].flatMap(
    ({ metadata }) => metadata.annotations?.[ANNOTATION_COMPACTION] ?? [],
  );
  const kept = status?.defaultCompaction ?? recorded;
  // A seed that has booted without the record is from an earlier release.
  const isOurs = kept !== undefined || members.every((member) => !member.status?.booted);
  const isAuto = spec.tls?.client?.auto === true && callsAsRoot(cluster);
  const isNew = isOurs && isAuto && startsEmpty(observed);
  const defaultCompaction = kept ?? (isNew ? DEFAULTS.compaction : undefined);
  if (defaultCompaction === undefined) return cluster;
  const auth = isNew && { auth: { enabled: true, ...spec.auth } };
  return { ...cluster, spec: { ...spec, ...auth }, status: { ...status, defaultCompaction } };
}

export function withCompaction(cluster: EtcdCluster): EtcdCluster {
  const { spec, status } = cluster;
  const autoCompactionRetention =
    spec.options?.autoCompactionRetention ?? status?.defaultCompaction;
  if (autoCompactionRetention === undefined) return cluster;
  const options = {
    autoCompactionMode: 'periodic',
    ...spec.options,
    autoCompactionRetention,
  } as const;
  return { ...cluster, spec: { ...spec, options } };
}

/** False for a cluster that has lost its status, or that a backup tool is restoring. */
function startsEmpty(observed: ObservedObjects): boolean {
  const { cluster, members, pods, strayPods = [], strayMembers = [] } = observed;
  const { metadata, spec, status } = cluster;
  const { restore, takeover } = spec.bootstrap ?? {};
  const past = status?.clusterID ?? status?.restoring ?? metadata.labels?.[LABEL_RESTORE];
  const isOnDisk = (spec.storage?.medium ?? 'Disk') === 'Disk';
  const earlier = [strayPods, strayMembers, isOnDisk ? keptVolumes(observed) : []];
  return (
    (past ?? restore ?? takeover) === undefined &&
    earlier.flat().length + originsOf(observed).size === 0 &&
    ownVolumes(observed).length <= members.length &&
    members.every((member) => member.spec.seed) &&
    pods.every((pod) => pod.metadata.labels?.[LABEL_ROLE] !== 'voter')
  );
}
