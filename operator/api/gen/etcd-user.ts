// Generated from operator/api by "npm run gen:crd"; edits are overwritten.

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
  /** Secret that the operator creates for the programs of the user (default: the name of the EtcdUser and "-etcd"). */
  readonly secretName?: string;
  /** Keys of a deleted EtcdUser. Delete removes those that it may write and no other EtcdUser may see. */
  readonly whenDeleted?: 'Retain' | 'Delete';
}

export interface EtcdUserStatus {
  /** Generation of spec that was observed. */
  readonly observedGeneration?: number;
  /** Name of the user in etcd. */
  readonly username?: string;
  /** Secret with its credentials. */
  readonly secretName?: string;
  /** Time until which its certificate is valid. */
  readonly expires?: string;
  /** Ready. */
  readonly conditions?: readonly {
    /** Kind of condition. */
    readonly type: string;
    /** Whether it holds. */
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
