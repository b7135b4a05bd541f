// Decides which keys an EtcdUser's Secret has beside its credentials: the endpoint, and the copies
// of spec.secretKeys.
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { userSecretName } from '../../api/etcd-user.ts';
import { canonicalJson } from '../../api/hash.ts';
import { clientServiceName, PORTS } from '../../api/names.ts';
import { encryptionOf } from '../../api/tls.ts';
import { normal } from '../../model/action.ts';
import type { ExtraKeys } from '../../model/secrets.ts';
import type { ObservedUser, UserAct } from '../../model/users.ts';

/**
 * Undefined for a Secret of an earlier release, until its EtcdUser sets secretKeys: a new key would
 * restart the programs under a reloader, and become a variable of those that use envFrom.
 */
export function wantedExtras(seen: ObservedUser): ExtraKeys | undefined {
  const { user, cluster } = seen;
  const secret = seen.login ?? seen.certificate;
  const { secretKeys } = user.spec;
  const isEarlier = secret?.kind === 'present' && secret.extras === undefined;
  if (cluster === undefined || (isEarlier && secretKeys === undefined)) return undefined;
  const copies = Object.fromEntries((secretKeys ?? []).map(({ name, from }) => [name, from]));
  return { values: endpointOf(cluster), copies };
}

/** The action that corrects these keys while the credentials stay as they are. */
export function keepExtras(seen: ObservedUser): readonly UserAct[] {
  const secret = seen.login ?? seen.certificate;
  const extras = wantedExtras(seen);
  if (secret?.kind !== 'present' || extras === undefined) return [];
  const { values, copies } = secret.extras ?? {};
  if (canonicalJson({ values, copies }) === canonicalJson(extras)) return [];
  const names = Object.keys({ ...extras.values, ...extras.copies }).join(', ');
  const event = normal('SecretUpdated', `${userSecretName(seen.user)}: set the keys ${names}`);
  return [{ kind: 'setExtraKeys', extras, event }];
}

/** Says which sources of secretKeys the Secret lacks, if any. */
export function problemWithExtras({ user, login, certificate }: ObservedUser): string | undefined {
  if ((user.spec.secretKeys ?? []).length === 0) return undefined;
  const secret = login ?? certificate;
  if (secret === undefined) return 'there is no Secret: programs bring their own certificate';
  const absent = secret.kind === 'present' ? (secret.extras?.absent ?? []) : [];
  if (absent.length === 0) return undefined;
  const has = login === undefined ? 'a certificate' : 'a password';
  return `Secret ${userSecretName(user)} has no ${absent.join(', ')}: this cluster's users get ${has}`;
}

/** The client Service, because the names of members change when they are replaced. */
function endpointOf(cluster: EtcdCluster): ExtraKeys['values'] {
  const { name, namespace = 'default' } = cluster.metadata;
  const host = `${clientServiceName(name)}.${namespace}.svc`;
  const scheme = encryptionOf(cluster).includes('client') ? 'https' : 'http';
  return { endpoints: `${scheme}://${host}:${PORTS.client}`, host, port: String(PORTS.client) };
}
