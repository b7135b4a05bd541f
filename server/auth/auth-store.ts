// Stores users, roles and whether authentication is enabled, in the buckets "auth", "authUsers" and
// "authRoles". All changes come from applying the log and are deterministic. Errors have the same
// order as in etcd: server/auth/store.go.

import type { Backend } from '../../lib/base/backend.ts';
import {
  compareBytes,
  EMPTY_BYTES,
  uint64Bytes,
  utf8Bytes,
  utf8Text,
} from '../../lib/base/bytes.ts';
import { countBefore } from '../../lib/base/count-before.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import {
  AuthRecordError,
  decodeRole,
  decodeUser,
  encodeRole,
  encodeUser,
  type Role,
  type User,
  type UserOptions,
} from './auth-record.ts';
import { isPermissionRange, type KeyRange, KeyRanges } from './key-ranges.ts';
import { type GivenPassword, hashOf } from './password.ts';
import { withoutPermission, withPermission } from './permissions.ts';
import {
  type PasswordSource,
  type Permission,
  PermissionType,
  type StoredPassword,
  type TokenKeeper,
} from './types.ts';

/** A role with this many permissions is sorted once for all its users. Fewer take microseconds. */
const SHARED_PERMISSIONS_MIN = 16;

/** The largest roles of a user that are shared. Each costs a check one more binary search. */
const SHARED_ROLES_MAX = 4;

/** This role grants every permission. It need not exist as a record. */
export const ROOT = 'root';

const ENABLED_KEY = utf8Bytes('authEnabled');
const REVISION_KEY = utf8Bytes('authRevision');

/** The root role can read and write all keys. */
const ROOT_PERMISSIONS: readonly Permission[] = [
  { permType: PermissionType.readWrite, key: new Uint8Array(0), rangeEnd: Uint8Array.of(0) },
];

const NOBODY: ReadonlySet<string> = new Set();

/** A user's effective permissions. */
export interface Rights {
  /** The roles that it comes from. */
  readonly roles: readonly string[];
  readonly isRoot: boolean;
  readonly read: KeyRanges;
  readonly write: KeyRanges;
}

export class AuthStore implements PasswordSource {
  /**
   * Called after each change, before the next entry is applied. `loggedOut` has the users whose
   * password has changed or who were deleted.
   */
  onChanged: (loggedOut: ReadonlySet<string>) => void = () => undefined;
  readonly #backend: Backend;
  readonly #tokens: TokenKeeper;
  #isEnabled = false;
  #revision = 0;
  #users: Map<string, User> = new Map();
  #roles: Map<string, Role> = new Map();
  /** Cached by role names, so that users with the same roles share an entry. */
  readonly #rights: Map<string, Rights> = new Map();
  /** Cached by user name on first use. */
  readonly #rightsOfUsers: Map<string, Rights> = new Map();

  constructor(backend: Backend, tokens: TokenKeeper) {
    this.#backend = backend;
    this.#tokens = tokens;
    this.restore();
  }

  get isEnabled(): boolean {
    return this.#isEnabled;
  }

  get revision(): number {
    return this.#revision;
  }

  /** Reloads the state from the backend. Throws AuthRecordError. */
  restore(): void {
    const wasEnabled = this.#isEnabled;
    const formerRevision = this.#revision;
    const formerUsers = this.#users;
    this.#users = new Map();
    for (const [, value] of this.#backend.entries('authUsers')) {
      const user = decodeUser(value);
      this.#users.set(user.name, user);
    }
    this.#roles = new Map();
    for (const [, value] of this.#backend.entries('authRoles')) {
      const role = decodeRole(value);
      this.#roles.set(role.name, role);
    }
    this.#rights.clear();
    this.#rightsOfUsers.clear();
    this.#isEnabled = this.#backend.get('auth', ENABLED_KEY)?.[0] === 1;
    this.#revision = revisionOf(this.#backend.get('auth', REVISION_KEY));
    if (this.#revision === 0) {
      // etcd: a new store is at revision 1 from its first start on.
      this.#commitRevision();
      this.#backend.commit();
    }
    // A member that catches up by a snapshot has not applied the changes one by one. Any of them
    // may have been `auth disable`, which leaves no other trace. The peers know which tokens are
    // left.
    if (wasEnabled && this.#revision !== formerRevision) this.#tokens.disable();
    if (this.#isEnabled) this.#tokens.enable();
    this.#tokens.onSnapshot?.();
    const loggedOut = new Set<string>();
    for (const { name, password } of formerUsers.values()) {
      const user = this.#users.get(name);
      if (user === undefined || compareBytes(user.password, password) !== 0) loggedOut.add(name);
    }
    this.onChanged(loggedOut);
  }

  /** Returns a user's permissions, or undefined for an unknown user. */
  rightsOf(name: string): Rights | undefined {
    const known = this.#rightsOfUsers.get(name);
    if (known !== undefined) return known;
    const user = this.#users.get(name);
    if (user === undefined) return undefined;
    const rights = this.#rightsOfRoles(user.roles);
    this.#rightsOfUsers.set(name, rights);
    return rights;
  }

  hasRole(user: string, role: string): boolean {
    return this.#users.get(user)?.roles.includes(role) ?? false;
  }

  /** The user exists, and logs in only by certificate. */
  hasNoPassword(name: string): boolean {
    return this.#users.get(name)?.options?.noPassword === true;
  }

  passwordOf(name: string): StoredPassword {
    if (!this.#isEnabled) throw new EtcdError('authNotEnabled');
    const user = this.#users.get(name);
    if (user === undefined) throw new EtcdError('authFailed');
    if (user.options?.noPassword === true) throw new EtcdError('noPasswordUser');
    return { hash: utf8Text(user.password), revision: this.#revision };
  }

  // ---- authentication as a whole

  enable(): void {
    if (this.#isEnabled) return;
    const root = this.#users.get(ROOT);
    if (root === undefined) throw new EtcdError('rootUserNotExist');
    if (!root.roles.includes(ROOT)) throw new EtcdError('rootRoleNotExist');
    this.#backend.put('auth', ENABLED_KEY, Uint8Array.of(1));
    this.#isEnabled = true;
    this.#tokens.enable();
    this.onChanged(NOBODY);
  }

  disable(): void {
    if (!this.#isEnabled) return;
    this.#backend.put('auth', ENABLED_KEY, Uint8Array.of(0));
    this.#isEnabled = false;
    this.#tokens.disable();
    this.#commitRevision();
  }

  /**
   * Issues a token to a user whose password was already verified. `index` is that of the previous
   * entry.
   */
  authenticate(name: string, simpleToken: string, index: number): string {
    if (!this.#isEnabled) throw new EtcdError('authNotEnabled');
    const user = this.#users.get(name);
    if (user === undefined || user.options?.noPassword === true) throw new EtcdError('authFailed');
    return this.#tokens.assign({ name, simpleToken, index, revision: this.#revision });
  }

  /** Outdates every JWT with a lower revision. Does nothing unless `revision` is higher. */
  raiseRevision(revision: number): void {
    if (!Number.isSafeInteger(revision) || revision <= this.#revision) return;
    this.#revision = revision - 1;
    this.#commitRevision();
  }

  // ---- users

  /** In the order of the bytes of their names. */
  userNames(): string[] {
    return this.#backend.entries('authUsers').map(([key]) => utf8Text(key));
  }

  rolesOf(name: string): readonly string[] {
    return this.#mustGetUser(name).roles;
  }

  addUser(name: string, given: GivenPassword, options: UserOptions | undefined): void {
    if (name === '') throw new EtcdError('userEmpty');
    if (this.#users.has(name)) throw new EtcdError('userAlreadyExist');
    const stored = options ?? { noPassword: false };
    const password = stored.noPassword ? EMPTY_BYTES : hashOf(given);
    this.#putUser({ name, password, roles: [], options: stored });
    this.#commitRevision();
  }

  deleteUser(name: string): void {
    if (this.#isEnabled && name === ROOT) throw new EtcdError('invalidAuthMgmt');
    this.#mustGetUser(name);
    this.#backend.delete('authUsers', utf8Bytes(name));
    this.#users.delete(name);
    this.#rightsOfUsers.delete(name);
    this.#tokens.dropUser(name);
    this.#commitRevision(new Set([name]));
  }

  changePassword(name: string, given: GivenPassword): void {
    const user = this.#mustGetUser(name);
    const password = user.options?.noPassword === true ? EMPTY_BYTES : hashOf(given);
    this.#putUser({ ...user, password });
    this.#tokens.dropUser(name);
    this.#commitRevision(new Set([name]));
  }

  grantRole(name: string, role: string): void {
    const user = this.#mustGetUser(name);
    if (role !== ROOT) this.#mustGetRole(role);
    // etcd: granting a role again succeeds without effect.
    if (user.roles.includes(role)) return;
    this.#putUser({ ...user, roles: withRole(user.roles, role) });
    this.#commitRevision();
  }

  revokeRole(name: string, role: string): void {
    if (this.#isEnabled && name === ROOT && role === ROOT) throw new EtcdError('invalidAuthMgmt');
    const user = this.#mustGetUser(name);
    if (!user.roles.includes(role)) throw new EtcdError('roleNotGranted');
    this.#putUser(withoutRole(user, role));
    this.#commitRevision();
  }

  // ---- roles

  /** In the order of the bytes of their names. */
  roleNames(): string[] {
    return this.#backend.entries('authRoles').map(([key]) => utf8Text(key));
  }

  permissionsOf(name: string): readonly Permission[] {
    const role = this.#mustGetRole(name);
    return name === ROOT ? ROOT_PERMISSIONS : role.permissions;
  }

  addRole(name: string): void {
    if (name === '') throw new EtcdError('roleEmpty');
    if (this.#roles.has(name)) throw new EtcdError('roleAlreadyExist');
    this.#putRole({ name, permissions: [] });
    this.#commitRevision();
  }

  /** Also revokes the role from all users. */
  deleteRole(name: string): void {
    if (this.#isEnabled && name === ROOT) throw new EtcdError('invalidAuthMgmt');
    this.#mustGetRole(name);
    this.#backend.delete('authRoles', utf8Bytes(name));
    this.#roles.delete(name);
    for (const user of this.#users.values()) {
      if (user.roles.includes(name)) this.#putUser(withoutRole(user, name));
    }
    this.#forgetRightsOf(name);
    this.#commitRevision();
  }

  grantPermission(name: string, permission: Permission | undefined): void {
    if (permission === undefined) throw new EtcdError('permissionNotGiven');
    if (!isPermissionRange(permission)) throw new EtcdError('invalidAuthMgmt');
    const role = this.#mustGetRole(name);
    this.#putRole({ name, permissions: withPermission(role.permissions, permission) });
    this.#commitRevision();
  }

  revokePermission(name: string, range: KeyRange): void {
    const { permissions } = this.#mustGetRole(name);
    const kept = withoutPermission(permissions, range);
    if (kept.length === permissions.length) throw new EtcdError('permissionNotGranted');
    this.#putRole({ name, permissions: kept });
    this.#commitRevision();
  }

  // ---- inside

  #rightsOfRoles(names: readonly string[]): Rights {
    const id = JSON.stringify(names);
    let rights = this.#rights.get(id);
    if (rights === undefined) {
      const large = this.#largeRoles(names);
      const shared = large.map((name) => this.#rightsOfRoles([name]));
      const own = names.flatMap((name) => (large.includes(name) ? [] : this.#grantedTo(name)));
      const rangesOf = (right: 'read' | 'write'): KeyRanges =>
        new KeyRanges(
          own.filter(
            ({ permType: t }) => t === PermissionType[right] || t === PermissionType.readWrite,
          ),
          shared.map((rights) => rights[right]),
        );
      const isRoot = names.includes(ROOT);
      rights = { roles: names, isRoot, read: rangesOf('read'), write: rangesOf('write') };
      // With more entries than that, the cache holds role sets that are no longer used.
      if (this.#rights.size > this.#users.size + this.#roles.size) this.#rights.clear();
      this.#rights.set(id, rights);
    }
    return rights;
  }

  /** The roles among several that are worth sharing with users of other roles. */
  #largeRoles(names: readonly string[]): string[] {
    const sizeOf = (name: string): number => this.#grantedTo(name).length;
    return names
      .filter((name) => names.length > 1 && sizeOf(name) >= SHARED_PERMISSIONS_MIN)
      .sort((a, b) => sizeOf(b) - sizeOf(a))
      .slice(0, SHARED_ROLES_MAX);
  }

  #grantedTo(role: string): readonly Permission[] {
    return this.#roles.get(role)?.permissions ?? [];
  }

  /** Keeps unrelated entries, because large ones are slow to rebuild. */
  #forgetRightsOf(role: string): void {
    for (const rights of [this.#rights, this.#rightsOfUsers]) {
      for (const [id, { roles }] of rights) if (roles.includes(role)) rights.delete(id);
    }
  }

  #putUser(user: User): void {
    this.#backend.put('authUsers', utf8Bytes(user.name), encodeUser(user));
    this.#users.set(user.name, user);
    this.#rightsOfUsers.delete(user.name);
  }

  #putRole(role: Role): void {
    this.#backend.put('authRoles', utf8Bytes(role.name), encodeRole(role));
    this.#roles.set(role.name, role);
    this.#forgetRightsOf(role.name);
  }

  #commitRevision(loggedOut: ReadonlySet<string> = NOBODY): void {
    this.#revision++;
    this.#backend.put('auth', REVISION_KEY, uint64Bytes(BigInt(this.#revision)));
    this.#tokens.onRevision?.();
    this.onChanged(loggedOut);
  }

  #mustGetUser(name: string): User {
    const user = this.#users.get(name);
    if (user === undefined) throw new EtcdError('userNotFound');
    return user;
  }

  #mustGetRole(name: string): Role {
    const role = this.#roles.get(name);
    if (role === undefined) throw new EtcdError('roleNotFound');
    return role;
  }
}

function withoutRole(user: User, role: string): User {
  return { ...user, roles: user.roles.filter((name) => name !== role) };
}

/** Inserts in byte order, as Go does. JavaScript's string order differs above U+FFFF. */
function withRole(roles: readonly string[], added: string): string[] {
  const bytes = utf8Bytes(added);
  const place = countBefore(
    roles.length,
    (i) => compareBytes(utf8Bytes(roles[i] as string), bytes) < 0,
  );
  return roles.toSpliced(place, 0, added);
}

function revisionOf(bytes: Uint8Array | undefined): number {
  if (bytes === undefined) return 0;
  if (bytes.length !== 8) throw new AuthRecordError(`auth revision of ${bytes.length} bytes`);
  return Number(new DataView(bytes.buffer, bytes.byteOffset, 8).getBigUint64(0));
}
