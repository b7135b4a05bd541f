// v2 user records and how requests change them. etcd: server/etcdserver/api/v2auth/auth.go.

import { goJsonString, readObject, readString } from '../../lib/base/json.ts';
import { V2AuthError } from './auth-error.ts';
import { changedNames, type Names, namesJson, ROOT, readNames } from './roles.ts';

export interface V2User {
  readonly name: string;
  /** Plain text in a request, and a bcrypt hash in a stored record. */
  readonly password: string;
  readonly roles: Names;
  /** The roles that a request grants and revokes. Null in stored records. */
  readonly grant: Names;
  readonly revoke: Names;
}

/** Throws JsonFormatError. */
export function readUser(value: unknown): V2User {
  const { user, password, roles, grant, revoke } = readObject(value);
  return {
    name: readString(user, 'user'),
    password: readString(password, 'password'),
    roles: readNames(roles, 'roles'),
    grant: readNames(grant, 'grant'),
    revoke: readNames(revoke, 'revoke'),
  };
}

export function userJson({ name, password, roles, grant, revoke }: V2User): string {
  const optional = (field: string, names: Names): string =>
    names === null || names.length === 0 ? '' : `,"${field}":${namesJson(names)}`;
  return (
    `{"user":${goJsonString(name)}` +
    `${password === '' ? '' : `,"password":${goJsonString(password)}`}` +
    `,"roles":${namesJson(roles)}${optional('grant', grant)}${optional('revoke', revoke)}}`
  );
}

/** The user root has the role root, whatever the record says. */
export function withRootRole(user: V2User): V2User {
  if (user.name !== ROOT || user.roles?.includes(ROOT) === true) return user;
  return { ...user, roles: [...(user.roles ?? []), ROOT] };
}

/** Applies a request to a record. `hash` is the new password's hash. Throws V2AuthError. */
export function changedUser(
  user: V2User,
  { name, grant, revoke }: V2User,
  hash: string | undefined,
): V2User {
  const roles = changedNames(user.roles, grant ?? [], revoke ?? [], {
    onDuplicate: (role) => {
      throw new V2AuthError(409, `Granting duplicate role ${role} for user ${name}`);
    },
    onMissing: (role) => {
      throw new V2AuthError(409, `Revoking ungranted role ${role} for user ${name}`);
    },
  });
  return { name, password: hash ?? user.password, roles, grant: null, revoke: null };
}
