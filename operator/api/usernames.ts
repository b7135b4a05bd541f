// The record that keeps a deleted EtcdUser's certificates useless. etcd takes a certificate's
// common name as the user, so that name is not used again. Unlike revocation, this needs no roll.
//
//    app*9f3c   a certificate names the user app, whose permissions have this hash
//    app~2      that user was deleted, and the next EtcdUser app is app~2
//
// An EtcdUser that is deleted with its cluster leaves the first form. Tools such as Flux apply it
// again only after the cluster has returned, so its permissions tell it from a new one of its name.

import { operatorSecretName } from './auth.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import { type EtcdUser, wantedUsername } from './etcd-user.ts';
import { fingerprint } from './hash.ts';
import { tlsSecretNames } from './tls.ts';

/** The record lives with the CA, where no restore undoes it, or else as long as the volumes. */
export function usernamesSecretOf({ metadata: { name }, spec }: EtcdCluster): string {
  const { secretRef, certManager } = spec.tls?.client ?? {};
  return (secretRef ?? certManager) ? operatorSecretName(name) : tlsSecretNames(name).clientCa;
}

export function withoutSuffix(username: string): string {
  return username.replace(/[~*].*/, '');
}

/** The entry that says that a certificate of `user` has this name. */
export function entryOf(user: EtcdUser, username: string): string {
  return `${username}*${fingerprint(user.spec.permissions ?? [])}`;
}

/** The latest name in the record for an EtcdUser, and whether a certificate has it. */
export function lookUp(
  record: readonly string[],
  user: EtcdUser,
): { readonly username: string; readonly isUsed: boolean } {
  const wanted = wantedUsername(user);
  const entry = record.find((each) => withoutSuffix(each) === wanted) ?? wanted;
  return { username: entry.replace(/\*.*/, ''), isUsed: entry.includes('*') };
}

/** The name in etcd for an EtcdUser that has none in its status. */
export function nextUsername(record: readonly string[], user: EtcdUser): string {
  const { username, isUsed } = lookUp(record, user);
  return isUsed && !record.includes(entryOf(user, username)) ? successorOf(username) : username;
}

export interface UsernameChange {
  readonly entries: readonly string[];
  /** A name that no certificate has is not retired. */
  readonly retired?: string;
}

/** A name never goes back to a lower suffix, nor from used to unused. */
export function changeUsernames(
  record: readonly string[],
  { entries, retired }: UsernameChange,
): readonly string[] {
  const rankOf = (entry = ''): number => 2 * numberOf(entry) + Number(entry.includes('*'));
  const latest = new Map<string, string>();
  for (const entry of [...record, ...entries]) {
    const wanted = withoutSuffix(entry);
    if (rankOf(entry) >= rankOf(latest.get(wanted))) latest.set(wanted, entry);
  }
  return [...latest.values()].map((entry) =>
    retired !== undefined && entry.startsWith(`${retired}*`) ? successorOf(retired) : entry,
  );
}

function successorOf(username: string): string {
  return `${withoutSuffix(username)}~${numberOf(username) + 1}`;
}

function numberOf(entry: string): number {
  return Number(/~(\d+)/.exec(entry)?.[1] ?? 1);
}
