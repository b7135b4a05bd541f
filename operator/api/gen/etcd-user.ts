// Generated from operator/api by "npm run gen:crd"; edits are overwritten.
import type { StringMap } from '../meta.ts';

export interface EtcdUserSpec {
  /** Name of the EtcdCluster, in the same namespace. */
  readonly clusterName: string;
  /** Name of the user in etcd, and of its role (default: that of the EtcdUser). */
  readonly username?: string;
  /** Permissions of the user. */
  readonly permissions?: readonly {
    /** All keys that begin with this; an empty one is all keys. */
    readonly prefix?: string;
    /** One key, or the first of a range. */
    readonly key?: string;
    /** First key after the range that begins with key. */
    readonly rangeEnd?: string;
    /** Access to grant. */
    readonly access?: 'read' | 'write' | 'readwrite';
  }[];
  /** Limits on the load of the user. Members must run etcd-ts. */
  readonly limits?: {
    /** Requests a second on each member. */
    readonly requestsPerSecond?: number;
    /** Bytes of requests and responses a second on each member, like 10Mi. */
    readonly bytesPerSecond?: string;
    /** Watchers on each member. */
    readonly watchers?: number;
    /** Leases in the cluster. */
    readonly leases?: number;
  };
  /** Quotas of prefixes that the user may write. If several EtcdUsers name one prefix, the lowest values apply. */
  readonly quotas?: readonly {
    /** Prefix of the keys. */
    readonly prefix: string;
    /** Bytes of keys and their current values, like 1Gi. */
    readonly maxBytes?: string;
    /** Number of keys. */
    readonly maxKeys?: number;
  }[];
  /** Secret that the operator creates for the programs of the user (default: the name of the EtcdUser and "-etcd"). */
  readonly secretName?: string;
  /** Labels and annotations for that Secret. */
  readonly secretTemplate?: {
    /** Labels; those of the operator take precedence. */
    readonly labels?: StringMap;
    /** Annotations; those of the operator take precedence. */
    readonly annotations?: StringMap;
  };
  /** Your own Secret in the same namespace, with the password under the key password (default: a generated one). A new password takes effect within a minute. */
  readonly passwordSecret?: {
    /** Name. */
    readonly name: string;
  };
  /** The certificate in the Secret, if the client port has TLS. */
  readonly certificate?: {
    /** Its lifetime (default: 2160h). It is renewed after two thirds of that. */
    readonly duration?: string;
    /** The certificate names no user, and programs log in with the password. Clients of the JSON gateway, such as Patroni, need this: etcd refuses their certificates otherwise. */
    readonly omitCommonName?: boolean;
  };
  /** Further keys of the Secret, for programs that expect other names. They follow each renewal. */
  readonly secretKeys?: readonly {
    /** Name of the key. */
    readonly name: string;
    /** Key whose value it has. */
    readonly from: 'endpoints' | 'host' | 'port' | 'username' | 'password' | 'ca.crt' | 'tls.crt' | 'tls.key';
  }[];
  /** Keys of a deleted EtcdUser. Delete removes those that it may write and no other EtcdUser may see. */
  readonly whenDeleted?: 'Retain' | 'Delete';
}

export interface EtcdUserStatus {
  /** Generation of spec that was observed. */
  readonly observedGeneration?: number;
  /** Name of the user in etcd. It has a suffix such as ~2 if a deleted EtcdUser had a certificate for its name. */
  readonly username?: string;
  /** Secret with its credentials. */
  readonly secretName?: string;
  /** Time until which its certificate is valid. */
  readonly expires?: string;
  /** Usage on the members that answered. */
  readonly usage?: {
    /** Requests since each member started. */
    readonly requests?: number;
    /** Those refused by a limit or a quota. */
    readonly refused?: number;
    /** Open watchers. */
    readonly watchers?: number;
    /** Leases. */
    readonly leases?: number;
    /** The last keys that the user was denied, while it lacks the permission. */
    readonly denied?: string;
  };
  /** Prefixes whose quotas this EtcdUser manages. */
  readonly quotas?: readonly {
    /** Prefix of the keys. */
    readonly prefix: string;
    /** Bytes of keys and their current values. */
    readonly usedBytes?: number;
    /** Number of keys. */
    readonly usedKeys?: number;
  }[];
  /** Ready. */
  readonly conditions?: readonly {
    /** Kind of condition. */
    readonly type: string;
    /** Status of the condition. */
    readonly status: 'True' | 'False' | 'Unknown';
    /** Generation that the condition is based on. */
    readonly observedGeneration?: number;
    /** When status changed. */
    readonly lastTransitionTime: string;
    /** Machine-readable reason, from the documented table. */
    readonly reason: string;
    /** Human-readable message. */
    readonly message: string;
  }[];
}
