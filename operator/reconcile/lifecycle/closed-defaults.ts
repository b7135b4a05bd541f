// Remembers what was closed without a field in the spec. After an `enabled: false`, that part
// closes again when the field goes, as in `helm rollback`.

import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { CLOSED_PARTS, SURFACES } from '../../api/tls.ts';

/** Sets status.closedByDefault, and requests those parts unless the spec decides. */
export function withClosedDefaults(cluster: EtcdCluster): EtcdCluster {
  const { spec, status } = cluster;
  if (status?.clusterID === undefined) return cluster;
  const isDefault = (part: (typeof CLOSED_PARTS)[number]): boolean | undefined =>
    part === 'auth'
      ? status.authEnabled && spec.auth?.enabled === undefined
      : status.encrypted?.includes(part) && !spec.tls?.[part] && spec.tls?.default !== 'PlainText';
  const closed = CLOSED_PARTS.filter((it) => status.closedByDefault?.includes(it) || isDefault(it));
  if (closed.length === 0) return cluster;
  const ports = SURFACES.filter((port) => closed.includes(port));
  const tls = { ...Object.fromEntries(ports.map((port) => [port, {}])), ...spec.tls };
  // Only a certificate lets root in without a Secret.
  const { enabled, clientCertAuth, ignoreCommonName } = tls.client ?? { enabled: false };
  const hasCertificate = enabled !== false && clientCertAuth !== false && !ignoreCommonName;
  const isDue = closed.includes('auth') && (hasCertificate || spec.auth?.rootSecretRef);
  const auth = isDue && { auth: { enabled: true, ...spec.auth } };
  return {
    ...cluster,
    spec: { ...spec, tls, ...auth },
    status: { ...status, closedByDefault: closed },
  };
}
