// The record that keeps a deleted EtcdUser's certificates useless. etcd takes a certificate's
// common name as the user, so that name is not used again. Unlike revocation, this needs no roll.
//
//    app*9f3c   a certificate names the user app, whose permissions have this hash
//    app~2#900  that user was deleted, its certificates end on day 900 of the epoch, and the next
//               EtcdUser app is app~2
//
// An EtcdUser that is deleted with its cluster leaves the first form. Tools such as Flux apply it
// again only after the cluster has returned, so its permissions tell it from a new one of its name.

import { operatorSecretName } from './auth.ts';
import type { EtcdCluster } from './etcd-cluster.ts';
import { type EtcdUser, wantedUsername } from './etcd-user.ts';
import { fingerprint } from './hash.ts';
import { tlsSecretNames } from './tls.ts';

const DAY_MS = 86_400_000;

/** Beyond this, names whose certificates have ended are forgotten: annotations may have 256 KiB. */
const ENTRIES_KEPT = 1_000;

/** The record lives with the CA, where no restore undoes it, or else as long as the volumes. */
export function usernamesSecretOf({ metadata: { name }, spec }: EtcdCluster): string {
  const { secretRef, certManager } = spec.tls?.client ?? {};
  return (secretRef ?? certManager) ? operatorSecretName(name) : tlsSecretNames(name).clientCa;
}

export function withoutSuffix(username: string): string {
  return username.replace(/[~*#].*/, '');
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
  return { username: entry.replace(/[*#].*/, ''), isUsed: entry.includes('*') };
}

/** The name in etcd for an EtcdUser that has none in its status. */
export function nextUsername(record: readonly string[], user: EtcdUser): string {
  const { username, isUsed } = lookUp(record, user);
  return isUsed && !record.includes(entryOf(user, username)) ? successorOf(username) : username;
}

export interface UsernameChange {
  readonly entries: readonly string[];
  /** A name that no certificate has is not retired. */
  readonly retired?: { readonly name: string; readonly nowMs: number; readonly endMs: number };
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
  if (retired === undefined) return [...latest.values()];
  const { name, nowMs, endMs } = retired;
  const isSpent = (entry: string): boolean => Number(entry.split('#')[1]) * DAY_MS < nowMs;
  const tombstone = `${successorOf(name)}#${Math.ceil(endMs / DAY_MS)}`;
  return [...latest.values()]
    .filter((entry) => latest.size <= ENTRIES_KEPT || !isSpent(entry))
    .map((entry) => (entry.startsWith(`${name}*`) ? tombstone : entry));
}

function successorOf(username: string): string {
  return `${withoutSuffix(username)}~${numberOf(username) + 1}`;
}

function numberOf(entry: string): number {
  return Number(/~(\d+)/.exec(entry)?.[1] ?? 1);
}
