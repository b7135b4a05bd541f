// The record that keeps a deleted EtcdUser's certificates useless. etcd takes a certificate's
// common name as the user, so that name is not used again. Unlike revocation, this needs no roll.
//
//    app*    a certificate names the user app
//    app~2   that user was deleted, and the next EtcdUser app is app~2

import { operatorSecretName } from './auth.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import { tlsSecretNames } from './tls.ts';

export interface UsernameChange {
  readonly named?: readonly string[];
  /** Without their suffixes. A name that no certificate has is not retired. */
  readonly retired?: readonly string[];
}

/** The record lives with the CA, where no restore undoes it, or else as long as the volumes. */
export function usernamesSecretOf({ metadata: { name }, spec }: EtcdCluster): string {
  const { secretRef, certManager } = spec.tls?.client ?? {};
  return (secretRef ?? certManager) ? operatorSecretName(name) : tlsSecretNames(name).clientCa;
}

export function withoutSuffix(username: string): string {
  return username.replace(/[~*].*/, '');
}

/** The name in etcd for a new EtcdUser, or for one that returns with its cluster. */
export function nextUsername(record: readonly string[], wanted: string): string {
  return record.find((entry) => withoutSuffix(entry) === wanted)?.replace('*', '') ?? wanted;
}

export function changeUsernames(
  record: readonly string[],
  { named = [], retired = [] }: UsernameChange,
): readonly string[] {
  const entries = new Map(record.map((entry) => [withoutSuffix(entry), entry]));
  const numberOf = (entry = ''): number => Number(/~(\d+)/.exec(entry)?.[1] ?? 1);
  for (const name of named) {
    const wanted = withoutSuffix(name);
    if (numberOf(name) >= numberOf(entries.get(wanted))) entries.set(wanted, `${name}*`);
  }
  for (const wanted of retired) {
    const entry = entries.get(wanted);
    if (entry?.endsWith('*')) entries.set(wanted, `${wanted}~${numberOf(entry) + 1}`);
  }
  return [...entries.values()];
}
