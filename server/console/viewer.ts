// Determines the calling user and the keys that they may see. Every response of this folder is
// built inside `asViewer`, from those keys only.

import { EtcdError } from '../../lib/base/errors.ts';
import { type Owner, ROOT_OWNER } from '../../lib/base/fair-share.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import { KeyRanges } from '../auth/key-ranges.ts';
import { type Identity, PermissionType } from '../auth/types.ts';
import type { Permissions } from './api.ts';
import { ALL_KEYS, intervalsOf } from './intervals.ts';

export interface Viewer extends Permissions {
  /** Empty while authentication is disabled. */
  readonly user: string;
  readonly isAdmin: boolean;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
}

const EVERYTHING: Permissions = { read: ALL_KEYS, write: ALL_KEYS };

/** Rejects with an EtcdError, also when permissions changed during the work. */
export async function asViewer<Result>(
  auth: AuthStore,
  identity: Identity | undefined,
  signal: AbortSignal,
  work: (viewer: Viewer) => Result | Promise<Result>,
): Promise<Result> {
  const { isEnabled, revision } = auth;
  const result = await work({ ...accountOf(auth, identity), signal });
  const isStale = auth.isEnabled && (!isEnabled || auth.revision !== revision);
  if (isStale) throw new EtcdError('authOldRevision');
  return result;
}

export function ownerOfViewer({ user, isAdmin }: Viewer): Owner {
  return user === '' ? undefined : isAdmin ? ROOT_OWNER : `user ${user}`;
}

function accountOf(auth: AuthStore, identity: Identity | undefined): Omit<Viewer, 'signal'> {
  if (!auth.isEnabled) return { user: '', isAdmin: true, ...EVERYTHING };
  if (identity === undefined) throw new EtcdError('userEmpty');
  if (identity.revision < auth.revision) throw new EtcdError('authOldRevision');
  const permissions = userPermissions(auth, identity.name);
  return { user: identity.name, isAdmin: permissions === EVERYTHING, ...permissions };
}

/** The combined permissions of all roles of a user. */
export function userPermissions(auth: AuthStore, name: string): Permissions {
  const rights = auth.rightsOf(name);
  if (rights === undefined) throw new EtcdError('userNotFound');
  if (rights.isRoot) return EVERYTHING;
  return { read: intervalsOf(rights.read), write: intervalsOf(rights.write) };
}

export function rolePermissions(auth: AuthStore, name: string): Permissions {
  if (name === 'root') return EVERYTHING;
  const granted = (type: number): Permissions['read'] => {
    const types = [type, PermissionType.readWrite];
    const ranges = auth.permissionsOf(name).filter(({ permType }) => types.includes(permType));
    return intervalsOf(new KeyRanges(ranges));
  };
  return { read: granted(PermissionType.read), write: granted(PermissionType.write) };
}
