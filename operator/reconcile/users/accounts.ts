// Computes the calls to etcd's Auth service, in order, that bring a user to its desired state. Each
// call is safe to repeat.
import type { Account, AuthCall, Permission, SeenAccount } from '../../model/auth.ts';
import { idOf } from './permissions.ts';

/** A user and its dedicated role. */
export type WantedAccount = Account & { readonly role: string };

export function callsFor(
  { user, secret, role }: WantedAccount,
  seen: SeenAccount,
): readonly AuthCall[] {
  const password = secret === undefined ? {} : { secret };
  if (seen.hasNoPassword === true && secret !== undefined) {
    const { permissions } = seen;
    const added = callsFor({ user, role, ...password }, { ...(permissions && { permissions }) });
    return [{ call: 'userDelete', user }, ...added];
  }
  const isNew = seen.roles === undefined;
  // Set a password that cannot be verified, which is always the case before authentication is
  // enabled.
  const isUnsure = secret !== undefined && seen.isLetIn !== true;
  return [
    ...(isNew ? [{ call: 'userAdd', user, ...password } as const] : []),
    ...(!isNew && isUnsure ? [{ call: 'userPassword', user, ...password } as const] : []),
    ...(seen.permissions === undefined ? [{ call: 'roleAdd', role } as const] : []),
    ...(seen.roles?.includes(role) === true
      ? []
      : [{ call: 'userGrantRole', user, role } as const]),
  ];
}

/** Gives a user exactly the desired permissions, through a dedicated role. */
export function callsForTenant(
  account: WantedAccount,
  wanted: readonly Permission[],
  seen: SeenAccount,
): readonly AuthCall[] {
  const { user, role } = account;
  const there = seen.permissions ?? [];
  const surplus = new Map(
    there.filter((each) => isSurplus(each, there, wanted)).map((each) => [idOf(each), each]),
  );
  const kept = there.filter((each) => !surplus.has(idOf(each)));
  const missing = wanted.filter(
    (each) => !ofRange(kept, each).some(({ access }) => access === each.access),
  );
  const others = (seen.roles ?? []).filter((each) => each !== role);
  // Set the role's permissions before granting it to the user.
  const [rights, rest] = split(callsFor(account, seen), (each) => each.call === 'roleAdd');
  return [
    ...rights,
    ...[...surplus.values()].map(
      (permission) => ({ call: 'roleRevoke', role, permission }) as const,
    ),
    ...missing.map((permission) => ({ call: 'roleGrant', role, permission }) as const),
    ...rest,
    ...others.map((each) => ({ call: 'userRevokeRole', user, role: each }) as const),
  ];
}

/**
 * etcd: a grant replaces only the first permission with its key, and otherwise adds another for the
 * same range. A wider one that remains must be revoked, which removes both.
 */
function isSurplus(
  permission: Permission,
  there: readonly Permission[],
  wanted: readonly Permission[],
): boolean {
  const access = ofRange(wanted, permission)[0]?.access;
  if (access === undefined) return true;
  const isWider = access !== 'readwrite' && permission.access !== access;
  return isWider && ofRange(there, permission).length > 1;
}

function ofRange(all: readonly Permission[], { key, end }: Permission): readonly Permission[] {
  return all.filter((each) => each.key === key && each.end === end);
}

function split<T>(all: readonly T[], isFirst: (each: T) => boolean): readonly [T[], T[]] {
  return [all.filter(isFirst), all.filter((each) => !isFirst(each))];
}

/** "user ada: new password" */
export function textOf(change: AuthCall): string {
  switch (change.call) {
    case 'enable':
      return 'all requests now require authentication';
    case 'disable':
      return 'requests no longer require authentication; users and roles are kept';
    case 'userAdd':
      return `user ${change.user}: added`;
    case 'userPassword':
      return `user ${change.user}: set the password from its Secret`;
    case 'userDelete':
      return `user ${change.user}: deleted`;
    case 'userGrantRole':
      return `user ${change.user}: granted role ${change.role}`;
    case 'userRevokeRole':
      return `user ${change.user}: revoked role ${change.role}`;
    case 'roleAdd':
      return `role ${change.role}: added`;
    case 'roleDelete':
      return `role ${change.role}: deleted`;
    case 'limitsSet':
      return `role ${change.role}: set limits to ${amountsText(change.limits)}`;
    case 'quotaSet':
      return `prefix ${JSON.stringify(change.prefix)}: set quota to ${amountsText(change.quota)}`;
    case 'keysDelete':
      return `deleted ${keysText(change.permission)}`;
    case 'roleGrant':
    case 'roleRevoke': {
      const { permission, role } = change;
      const verb = change.call === 'roleGrant' ? 'may' : 'may no more';
      return `role ${role}: ${verb} ${permission.access} ${keysText(permission)}`;
    }
  }
}

/** `"/a/" to "/a0"` */
export function keysText({ key, end }: Permission): string {
  if (end === '') return text(key);
  return `${text(key)} to ${end === '00' ? 'the end' : text(end)}`;
}

function amountsText(amounts: Readonly<Record<string, number>>): string {
  const set = Object.entries(amounts).filter(([, value]) => value > 0);
  return set.map(([name, value]) => `${name}=${value}`).join(', ') || 'none';
}

function text(hex: string): string {
  return JSON.stringify(Buffer.from(hex, 'hex').toString());
}
