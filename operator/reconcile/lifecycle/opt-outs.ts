// Remembers what an `enabled: false` has opened, so that it closes again when that field goes, as
// in `helm rollback`. Without this record, an absent field would keep the cluster open.

import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { OPT_OUTS } from '../../api/tls.ts';

/** Sets status.optedOut, and requests what the spec no longer opts out of. */
export function withOptOuts(cluster: EtcdCluster): EtcdCluster {
  const { spec, status } = cluster;
  if (status?.clusterID === undefined) return cluster;
  // Authentication is the default only of a cluster that was created with it (new-cluster.ts).
  const hasDefaultAuth = status.authEnabled === true && status.defaultCompaction !== undefined;
  const optedOut = OPT_OUTS.filter((part) => {
    const isOn = part === 'auth' ? hasDefaultAuth : status.encrypted?.includes(part) === true;
    const isOff = (part === 'auth' ? spec.auth : spec.tls?.[part])?.enabled === false;
    return isOn ? isOff : status.optedOut?.includes(part);
  });
  const ports = optedOut.flatMap((part) => (part === 'auth' ? [] : [[part, {}] as const]));
  const tls = { ...Object.fromEntries(ports), ...spec.tls };
  const auth = optedOut.includes('auth') && { auth: { enabled: true, ...spec.auth } };
  const { optedOut: _, ...rest } = status;
  const record = optedOut.length > 0 && { optedOut };
  return { ...cluster, spec: { ...spec, tls, ...auth }, status: { ...rest, ...record } };
}
