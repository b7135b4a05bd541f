// Types for the observed state of etcd's users and roles, and for changes to them. They hold no
// passwords: actions and queries name a Secret, which operator/kube and operator/member resolve.
import type { Owners } from './secrets.ts';

export type Access = 'read' | 'write' | 'readwrite';

/** A role's access to a key range. Bytes are hexadecimal, and an end of "00" means unbounded. */
export interface Permission {
  readonly key: string;
  /** Empty for a single key. */
  readonly end: string;
  readonly access: Access;
}

/** A user to query. */
export interface Account {
  readonly user: string;
  /** "namespace/name" of the Secret with its password, if it is to have one. */
  readonly secret?: string;
  /** Without `secret`: a wrong password is tried, to learn whether it can have one at all. */
  readonly isProbed?: boolean;
  /** The user's dedicated role, whose permissions are queried too. */
  readonly role?: string;
}

/** In both, zero means no limit. */
export type Limits = Readonly<
  Record<'requestsPerSecond' | 'bytesPerSecond' | 'watchers' | 'leases', number>
>;
export type QuotaSize = Readonly<Record<'maxBytes' | 'maxKeys', number>>;

export interface SeenTenancy {
  /** The limits of the user's dedicated role. */
  readonly limits: Limits;
  /** All quotas of the cluster, by prefix. */
  readonly quotas: ReadonlyMap<
    string,
    QuotaSize & Readonly<Record<'usedBytes' | 'usedKeys', number>>
  >;
  readonly usage: Readonly<Record<'requests' | 'refused' | 'watchers' | 'leases', number>>;
  /** The last range that the user lacked a permission for. */
  readonly denied?: Permission;
}

export interface SeenAccount {
  /** Undefined where members do not support limits. */
  readonly tenancy?: SeenTenancy;
  /** Its roles; undefined when there is no such user. */
  readonly roles?: readonly string[];
  /** Whether its password is accepted; undefined if it cannot be tested or none is needed. */
  readonly isLetIn?: boolean;
  /** It was added without a password, and etcd ignores a new one. */
  readonly hasNoPassword?: true;
  /** The permissions of its dedicated role; undefined if the role does not exist. */
  readonly permissions?: readonly Permission[];
  /** Whether the role of `userMarkOf` exists; undefined for administrators. */
  readonly isMarked?: boolean;
}

/** The users that the data marks as managed for an EtcdUser. */
export type MarkedUsers =
  | { readonly kind: 'known'; readonly names: readonly string[] }
  | { readonly kind: 'unknown' | 'refused'; readonly message: string };

export type ObservedAuth =
  | { readonly kind: 'unknown'; readonly message: string }
  | {
      readonly kind: 'known';
      readonly isEnabled: boolean;
      /** Keyed by user. Users that could not be read are missing. */
      readonly accounts: ReadonlyMap<string, SeenAccount>;
      /** Why they are missing. */
      readonly problem?: string;
    };

/** A Secret with a password. */
export type ObservedLogin =
  | { readonly kind: 'missing' }
  | { readonly kind: 'unknown'; readonly message: string }
  /** `problem`: why its password cannot be used. */
  | (Owners & { readonly kind: 'present'; readonly isOwn: boolean; readonly problem?: string });

/** One change to users, roles or their keys. It succeeds if it is already in effect. */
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
  /** Deletes all keys in the range, including those that other users wrote. */
  | { readonly call: 'keysDelete'; readonly permission: Permission }
  | {
      readonly call: 'roleGrant' | 'roleRevoke';
      readonly role: string;
      readonly permission: Permission;
    };
