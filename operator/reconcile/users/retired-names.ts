// Keeps the certificates of a deleted EtcdUser useless. etcd takes a certificate's common name as
// the user, so that name is not used again: an empty role in the data records it, and the next
// EtcdUser is NAME~2. Unlike a revocation list, this works with every CA and restarts no member.

import { RETIRED_PREFIX, usesCommonName } from '../../api/auth.ts';
import { type EtcdUser, usernameOf, wantedUsername } from '../../api/etcd-user.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import type { AuthCall } from '../../model/auth.ts';
import type { ObservedUser } from '../../model/users.ts';
import type { Verdict } from './credentials.ts';

/** The value of status.namedUntil. An earlier certificate may last longer than the present one. */
export function namedUntil({ user, cluster, secret }: ObservedUser): string | undefined {
  const before = user.status?.namedUntil;
  const { commonName, notAfterMs = 0 } = (secret.kind === 'present' && secret.certificate) || {};
  const isNamed =
    cluster !== undefined && usesCommonName(cluster) && commonName === usernameOf(user);
  return isNamed && notAfterMs > (parseTime(before) ?? 0) ? formatTime(notAfterMs) : before;
}

export function callsToRetire({ status }: EtcdUser): readonly AuthCall[] {
  if (status?.namedUntil === undefined) return [];
  return [{ call: 'roleAdd', role: `${RETIRED_PREFIX}${status.username}/${status.namedUntil}` }];
}

/**
 * The name in etcd for a new EtcdUser. The highest suffix stays on record, so that an EtcdUser that
 * is applied again with its cluster gets the same name, and its certificates keep working.
 */
export function chooseUsername(
  { user, account }: ObservedUser,
  nowMs: number,
): Verdict | { readonly username: string; readonly calls: readonly AuthCall[] } {
  const wanted = wantedUsername(user);
  const retired = (account.retired ?? []).flatMap((role) => {
    const [name = '', until] = role.slice(RETIRED_PREFIX.length).split('/');
    const [base, suffix = 1] = name.split('~');
    const isOver = (parseTime(until) ?? 0) <= nowMs;
    return base === wanted ? [{ role, until, isOver, suffix: Number(suffix) || 1 }] : [];
  });
  const highest = Math.max(0, ...retired.map(({ suffix }) => suffix));
  const calls = retired
    .filter(({ isOver, suffix }) => isOver && suffix < highest)
    .map(({ role }): AuthCall => ({ call: 'roleDelete', role }));
  // With these fields, a program may have the name from elsewhere than the Secret.
  const isFixed = (user.spec.username ?? user.spec.passwordSecret) !== undefined;
  if (!isFixed) return { username: highest === 0 ? wanted : `${wanted}~${highest + 1}`, calls };
  const held = retired.find(({ isOver, suffix }) => !isOver && suffix === 1);
  if (held === undefined) return { username: wanted, calls };
  const message = `a deleted user ${wanted} has a certificate until ${held.until}. Use another username. If nobody has that certificate, or its CA was rotated, run: kubectl etcd-ts run ${user.spec.clusterName} -n ${user.metadata.namespace} -- role delete ${held.role}`;
  return { reason: 'UsernameRetired', message };
}
