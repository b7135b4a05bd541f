// v2 roles: read and write permissions on key patterns, which may end in "*", and their JSON in
// etcd's format. etcd: server/etcdserver/api/v2auth/auth.go.

import {
  goJsonString,
  goJsonStrings,
  readObject,
  readString,
  readStrings,
} from '../../lib/base/json.ts';
import { V2AuthError } from './auth-error.ts';

/** Null represents Go's nil slice, which clients can distinguish from an empty one. */
export type Names = readonly string[] | null;

export interface KeyPermissions {
  readonly read: Names;
  readonly write: Names;
}

export interface V2Role {
  readonly name: string;
  readonly permissions: KeyPermissions;
  /** The permissions that a request grants and revokes. Absent in stored records. */
  readonly grant: KeyPermissions | undefined;
  readonly revoke: KeyPermissions | undefined;
}

export const ROOT = 'root';
export const GUEST = 'guest';

const EVERYTHING: KeyPermissions = { read: ['/*'], write: ['/*'] };

/** Has all permissions and is not stored. */
export const ROOT_ROLE: V2Role = newRole(ROOT, EVERYTHING);

/** The initial permissions of anonymous callers. */
export const GUEST_ROLE: V2Role = newRole(GUEST, EVERYTHING);

function newRole(name: string, permissions: KeyPermissions): V2Role {
  return { name, permissions, grant: undefined, revoke: undefined };
}

/** Throws JsonFormatError. */
export function readRole(value: unknown): V2Role {
  const { role, permissions, grant, revoke } = readObject(value);
  return {
    name: readString(role, 'role'),
    permissions: readPermissions(permissions) ?? { read: null, write: null },
    grant: readPermissions(grant),
    revoke: readPermissions(revoke),
  };
}

function readPermissions(value: unknown): KeyPermissions | undefined {
  if (value === undefined || value === null) return undefined;
  const { read, write } = readObject(readObject(value)['kv'] ?? {});
  return { read: readNames(read, 'read'), write: readNames(write, 'write') };
}

/** Throws JsonFormatError. */
export function readNames(value: unknown, name: string): Names {
  return value === undefined || value === null ? null : readStrings(value, name);
}

export function roleJson({ name, permissions, grant, revoke }: V2Role): string {
  return (
    `{"role":${goJsonString(name)},"permissions":${permissionsJson(permissions)}` +
    `${grant === undefined ? '' : `,"grant":${permissionsJson(grant)}`}` +
    `${revoke === undefined ? '' : `,"revoke":${permissionsJson(revoke)}`}}`
  );
}

function permissionsJson({ read, write }: KeyPermissions): string {
  return `{"kv":{"read":${namesJson(read)},"write":${namesJson(write)}}}`;
}

export function namesJson(names: Names): string {
  return names === null ? 'null' : goJsonStrings(names);
}

export function allowsNothing(permissions: KeyPermissions | undefined): boolean {
  const { read, write } = permissions ?? { read: null, write: null };
  return (read ?? []).length === 0 && (write ?? []).length === 0;
}

/** The role after a request's grants and revocations. Throws V2AuthError. */
export function changedRole(role: V2Role, { grant, revoke }: V2Role): V2Role {
  if (grant === undefined && revoke === undefined) return newRole(role.name, role.permissions);
  const change = (kind: 'read' | 'write'): readonly string[] =>
    changedNames(role.permissions[kind], grant?.[kind] ?? [], revoke?.[kind] ?? [], {
      onDuplicate: (name) => {
        throw new V2AuthError(409, `Granting duplicate ${kind} permission ${name}`);
      },
      // etcd only logs that there was nothing to revoke.
      onMissing: () => undefined,
    });
  return newRole(role.name, { read: change('read'), write: change('write') });
}

/** Returns sorted names. The callbacks can reject a change by throwing. */
export function changedNames(
  names: Names,
  added: readonly string[],
  removed: readonly string[],
  odd: { readonly onDuplicate: (name: string) => void; readonly onMissing: (name: string) => void },
): readonly string[] {
  const set = new Set(names);
  for (const name of added) {
    if (set.has(name)) odd.onDuplicate(name);
    set.add(name);
  }
  for (const name of removed) if (!set.delete(name)) odd.onMissing(name);
  return [...set].sort();
}

export interface KeyAccess {
  readonly key: string;
  readonly isWrite: boolean;
  /** Includes the key's descendants, which requires a wildcard pattern. */
  readonly isRecursive: boolean;
}

export function allows({ name, permissions }: V2Role, access: KeyAccess): boolean {
  if (name === ROOT) return true;
  const patterns = access.isWrite ? permissions.write : permissions.read;
  return (patterns ?? []).some((pattern) => {
    if (pattern.endsWith('*')) return access.key.startsWith(pattern.slice(0, -1));
    return !access.isRecursive && access.key === pattern;
  });
}
