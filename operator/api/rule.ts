// The type of a validation rule for EtcdCluster.
import type { EtcdCluster } from './etcd-cluster.ts';

export interface Rule {
  /** The value of `self` in the expression: the whole object, its spec, or the field at `path`. */
  readonly scope: 'object' | 'spec' | 'field';
  readonly path: string;
  /** Undefined if CEL cannot express the rule, as with untyped quantities. */
  readonly cel?: string;
  readonly message: string;
  /** `old` is the object before an update. Transition rules pass if it is undefined. */
  readonly holds: (cluster: EtcdCluster, old?: EtcdCluster) => boolean;
}
