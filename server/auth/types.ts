// Types shared by the auth store, the sources of identity (tokens, certificates, entry headers) and
// the callers of permission checks.

/** The caller, from a token, certificate or entry header. */
export interface Identity {
  readonly name: string;
  /** Revision of the auth store that this identity was made at; 0: none was given. */
  readonly revision: number;
}

/**
 * Permission checks. Each throws EtcdError on denial and passes while authentication is disabled.
 * An undefined `identity` is an anonymous caller.
 */
export interface AccessRules {
  readonly isEnabled: boolean;
  /** Incremented by every change to users, roles or permissions. */
  readonly revision: number;
  /**
   * Throws userEmpty, authOldRevision or permissionDenied, in this order. `rangeEnd` as in a
   * request: empty for the one key, "\0" for all from it on.
   */
  checkRead(identity: Identity | undefined, key: Uint8Array, rangeEnd: Uint8Array): void;
  checkWrite(identity: Identity | undefined, key: Uint8Array, rangeEnd: Uint8Array): void;
  /** Throws userEmpty, userNotFound or permissionDenied. Revisions are not compared. */
  checkAdmin(identity: Identity | undefined): void;
  /** Whether checkAdmin would pass. */
  isAdmin(identity: Identity | undefined): boolean;
  /** After a read, throws authOldRevision if permissions changed since the identity was issued. */
  checkRevision(identity: Identity | undefined): void;
}

/** Provides hashes for password verification, which is too slow to run here. */
export interface PasswordSource {
  /** Throws authNotEnabled, authFailed or noPasswordUser. */
  passwordOf(name: string): StoredPassword;
  /** Whether the user was added without a password, and so cannot get one. */
  hasNoPassword(name: string): boolean;
}

export interface StoredPassword {
  /** The bcrypt hash. An empty hash matches no password. */
  readonly hash: string;
  /** The auth revision when the hash was read. */
  readonly revision: number;
}

/** The store's calls to the token provider during apply, identical on every member. */
export interface TokenKeeper {
  /**
   * Records a simple token or signs a token for a login, on every member. `index` is that of the
   * previous entry and is part of the token. Returns the token, or throws authFailed if tokens are
   * disabled.
   */
  assign(login: Login): string;
  /** Called when a user is deleted or changes password. */
  dropUser(name: string): void;
  /** Authentication was enabled, or the store was replaced while it is on. */
  enable(): void;
  disable(): void;
  /** The auth revision has changed. */
  onRevision?(): void;
  /** The store was replaced, so logins may have been skipped. */
  onSnapshot?(): void;
}

export interface Login {
  readonly name: string;
  /** The random part of a simple token; empty for other kinds. */
  readonly simpleToken: string;
  readonly index: number;
  /** The auth revision. */
  readonly revision: number;
}

/** etcd: authpb.Permission_Type. */
export const PermissionType = { read: 0, write: 1, readWrite: 2 } as const;

/** A role's permission on a key or range. etcd: authpb.Permission. */
export interface Permission {
  /** One of PermissionType; any other allows nothing. */
  readonly permType: number;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** The result of a request about users, roles or authentication. */
export type AuthAnswer =
  | { readonly kind: 'changed' }
  | { readonly kind: 'status'; readonly isEnabled: boolean; readonly authRevision: number }
  | { readonly kind: 'token'; readonly token: string }
  /** Users, roles, or the roles of a user. */
  | { readonly kind: 'names'; readonly names: readonly string[] }
  | { readonly kind: 'permissions'; readonly permissions: readonly Permission[] };
