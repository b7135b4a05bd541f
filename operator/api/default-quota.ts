// Lowers etcd's default quota for a small volume, so that the NOSPACE alarm comes before a full
// disk. A cluster that already has data keeps etcd's default, since it may be above the lower one.

import { DEFAULTS } from './defaults.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import { QUOTA_BYTES_DEFAULT, VOLUME_RESERVE_BYTES } from './limits.ts';
import { parseQuantity, quantityOf } from './quantity.ts';

/**
 * As in etcd's flag, a quota of 0 means etcd's default. The planner puts it in status.defaultQuota
 * of a cluster that looks new but has run without a quota. It is never stored.
 */
export const ETCD_DEFAULT_QUOTA = '0';

/** Undefined where the user has set a quota, or etcd's own default applies. */
export function defaultQuota(cluster: EtcdCluster): string | undefined {
  const { spec, status } = cluster;
  if (spec.options?.quotaBackendBytes !== undefined || status?.defaultQuota === ETCD_DEFAULT_QUOTA)
    return undefined;
  const { restore, takeover } = spec.bootstrap ?? {};
  const startsEmpty = (restore ?? takeover) === undefined;
  if (status?.defaultQuota !== undefined || status?.clusterID !== undefined || !startsEmpty)
    return status?.defaultQuota;
  const bytes = quotaFor(parseQuantity(spec.storage?.size ?? DEFAULTS.storageSize) ?? 0);
  return bytes > 0 && bytes < QUOTA_BYTES_DEFAULT ? quantityOf(bytes) : undefined;
}

export function quotaFor(volumeBytes: number): number {
  const bytes = Math.ceil(Math.max(volumeBytes / 2, volumeBytes - VOLUME_RESERVE_BYTES));
  return Math.min(bytes, QUOTA_BYTES_DEFAULT);
}
