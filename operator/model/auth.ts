// Owns what is known of etcd's users and roles, and what may be changed of them. Passwords are not
// here: actions and questions name the Secret that has one, and the edges pass it on.

export type Access = 'read' | 'write' | 'readwrite';

/** What a role may do with a range of keys. Bytes are hexadecimal; "00" as the end is no end. */
export interface Permission {
  readonly key: string;
  /** Empty for a single key. */
  readonly end: string;
  readonly access: Access;
}

/** A user that is asked about. */
export interface Account {
  readonly user: string;
  /** "namespace/name" of the Secret with its password, if it is to have one. */
  readonly secret?: string;
  /** The role that is its own: its permissions are asked for, too. */
  readonly role?: string;
}

/** In both, zero means no limit. */
export type Limits = Readonly<
  Record<'requestsPerSecond' | 'bytesPerSecond' | 'watchers' | 'leases', number>
>;
export type QuotaSize = Readonly<Record<'maxBytes' | 'maxKeys', number>>;

export interface SeenTenancy {
  /** Of the user's own role. */
  readonly limits: Limits;
  /** All of the cluster, by prefix. */
  readonly quotas: ReadonlyMap<
    string,
    QuotaSize & Readonly<Record<'usedBytes' | 'usedKeys', number>>
  >;
  readonly usage: Readonly<Record<'requests' | 'refused' | 'watchers' | 'leases', number>>;
}

export interface SeenAccount {
  /** Undefined where members do not support limits. */
  readonly tenancy?: SeenTenancy;
  /** Its roles; undefined when there is no such user. */
  readonly roles?: readonly string[];
  /** Whether its password lets it in; undefined when that cannot be tried, or it needs none. */
  readonly isLetIn?: boolean;
  /** Of the role that is its own; undefined when there is none. */
  readonly permissions?: readonly Permission[];
}

export type ObservedAuth =
  | { readonly kind: 'unknown'; readonly message: string }
  | {
      readonly kind: 'known';
      readonly isEnabled: boolean;
      /** By user; those of whom nothing could be learned are missing. */
      readonly accounts: ReadonlyMap<string, SeenAccount>;
      /** Why they are missing. */
      readonly problem?: string;
    };

/** A Secret with a password. */
export type ObservedLogin =
  | { readonly kind: 'missing' }
  | { readonly kind: 'unknown'; readonly message: string }
  /** `problem`: why its password cannot be used. */
  | { readonly kind: 'present'; readonly isOwn: boolean; readonly problem?: string };

/** One call about users, roles or their keys. What is so already is no failure. */
export type AuthCall =
  | { readonly call: 'enable' | 'disable' }
  | { readonly call: 'userAdd' | 'userPassword'; readonly user: string; readonly secret?: string }
  | { readonly call: 'userDelete'; readonly user: string }
  | {
      readonly call: 'userGrantRole' | 'userRevokeRole';
      readonly user: string;
      readonly role: string;
    }
  | { readonly call: 'roleAdd' | 'roleDelete'; readonly role: string }
  | { readonly call: 'limitsSet'; readonly role: string; readonly limits: Limits }
  | { readonly call: 'quotaSet'; readonly prefix: string; readonly quota: QuotaSize }
  /** Of the whole range, whoever wrote them. */
  | { readonly call: 'keysDelete'; readonly permission: Permission }
  | {
      readonly call: 'roleGrant' | 'roleRevoke';
      readonly role: string;
      readonly permission: Permission;
    };
