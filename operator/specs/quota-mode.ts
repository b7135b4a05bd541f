// Passes the quota mode to members, and chooses its default.

import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EnvVar, PersistentVolumeClaim, Pod } from '../api/kube-objects.ts';
import { ANNOTATION_QUOTA_MODE, LABEL_RELEASED } from '../api/labels.ts';
import type { ClusterContext } from './context.ts';
import { settingsAsEnv } from './tenancy.ts';

export function quotaModeEnv({ spec, defaultQuotaMode }: ClusterContext): readonly EnvVar[] {
  const mode = spec.options.quotaMode ?? defaultQuotaMode;
  return settingsAsEnv(spec, mode === 'in-use' ? { 'quota-mode': mode } : {});
}

/**
 * Only new clusters get a default. Older ones keep their behaviour and their Pods, and so does an
 * etcd that is taken over. Adopted volumes keep the default that they were created with.
 */
export function defaultQuotaModeOf(
  cluster: EtcdCluster,
  pods: readonly Pod[],
  claims: readonly PersistentVolumeClaim[] = [],
): 'in-use' | undefined {
  const { spec, status } = cluster;
  const isMarked = ({ metadata }: Pod | EtcdCluster | PersistentVolumeClaim): boolean =>
    metadata?.annotations?.[ANNOTATION_QUOTA_MODE] === 'in-use';
  if (status?.defaultQuotaMode === 'in-use' || [cluster, ...pods].some(isMarked)) return 'in-use';
  const { takeover, restore } = spec.bootstrap ?? {};
  const adopts = restore === undefined && (spec.storage?.medium ?? 'Disk') === 'Disk';
  const isNew = pods.length === 0 && status?.clusterID === undefined;
  const adopted = claims.filter(
    ({ metadata }) => adopts && metadata.labels?.[LABEL_RELEASED] === undefined,
  );
  return isNew && takeover === undefined && adopted.every(isMarked) ? 'in-use' : undefined;
}
