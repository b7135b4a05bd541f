// Decides what an EtcdUser's Secret has beside its credentials: the endpoint, the copies of
// spec.secretKeys, and the labels and annotations of spec.secretTemplate.
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { type EtcdUser, userSecretName } from '../../api/etcd-user.ts';
import { canonicalJson } from '../../api/hash.ts';
import { clusterLabels } from '../../api/labels.ts';
import type { StringMap } from '../../api/meta.ts';
import { clientServiceName, PORTS } from '../../api/names.ts';
import { encryptionOf } from '../../api/tls.ts';
import type { Extras, ObservedUser, UserSecret } from '../../model/users.ts';

export function wantedExtras({ spec }: EtcdUser, cluster: EtcdCluster): Extras {
  const { secretKeys = [], secretTemplate } = spec;
  const own = clusterLabels(spec.clusterName, 'user');
  const others = (all: StringMap = {}): StringMap =>
    Object.fromEntries(
      Object.entries(all).filter(([key]) => !(key in own) && !key.startsWith('etcd-ts.io/')),
    );
  return {
    // A copy may have taken the name hostPort, which is not reserved.
    values: Object.fromEntries(
      Object.entries(endpointOf(cluster)).filter(
        ([key]) => !secretKeys.some(({ name }) => name === key),
      ),
    ),
    copies: Object.fromEntries(secretKeys.map(({ name, from }) => [name, from])),
    labels: others(secretTemplate?.labels),
    annotations: others(secretTemplate?.annotations),
  };
}

export function hasExtras(
  { extras: { absent: _, ...found } }: UserSecret,
  wanted: Extras,
): boolean {
  return canonicalJson(found) === canonicalJson(wanted);
}

/** Says which sources of secretKeys the Secret lacks, if any. */
export function problemWithExtras({ user, secret }: ObservedUser): string | undefined {
  const absent = secret.kind === 'present' ? secret.extras.absent : [];
  if (absent.length === 0) return undefined;
  return `Secret ${userSecretName(user)} has no ${absent.join(', ')} to copy`;
}

/** The client Service, because the names of members change when they are replaced. */
function endpointOf(cluster: EtcdCluster): StringMap {
  const { name, namespace = 'default' } = cluster.metadata;
  const host = `${clientServiceName(name)}.${namespace}.svc`;
  const scheme = encryptionOf(cluster).includes('client') ? 'https' : 'http';
  const hostPort = `${host}:${PORTS.client}`;
  return { endpoints: `${scheme}://${hostPort}`, host, port: String(PORTS.client), hostPort };
}
