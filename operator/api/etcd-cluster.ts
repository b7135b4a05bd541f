// The types of EtcdCluster (etcd-ts.io/v1alpha1). Spec and status fields are generated from their
// schemas (cluster-schema.ts, status-schema.ts) into gen/etcd-cluster.ts, so a new field is
// declared only in the schema.
import type { EtcdClusterSpec as Spec, EtcdClusterStatus as Status } from './gen/etcd-cluster.ts';
import type { ObjectMeta } from './meta.ts';

export const GROUP = 'etcd-ts.io';
export const VERSION = 'v1alpha1';
export const API_VERSION = 'etcd-ts.io/v1alpha1';

/** The desired state of a cluster. */
export type EtcdClusterSpec = Spec;
/** The state of a cluster as the operator last observed it. */
export type EtcdClusterStatus = Status;
export type MemberStatusEntry = NonNullable<Status['members']>[number];

/** A section of the spec that is present, though possibly empty. */
type Part<K extends keyof Spec> = NonNullable<Spec[K]>;
/** The same, with its defaulted fields required. */
type Filled<K extends keyof Spec, F extends keyof Part<K>> = Part<K> & Required<Pick<Part<K>, F>>;

/**
 * The specification with every default in place; durations in milliseconds. Made by defaults.ts.
 */
export interface ResolvedSpec {
  readonly replicas: number;
  readonly version: string;
  readonly image: Filled<'image', 'repository' | 'pullPolicy'>;
  readonly storage: Omit<Filled<'storage', 'size' | 'medium'>, 'retention'> &
    Required<NonNullable<Part<'storage'>['retention']>>;
  readonly options: Part<'options'>;
  readonly resources?: Part<'resources'>;
  readonly pod: Part<'pod'>;
  readonly backupPods?: Part<'backupPods'>;
  readonly service: Filled<'service', 'type'>;
  readonly memberServices?: Filled<'memberServices', 'type'>;
  readonly tls: Pick<Part<'tls'>, 'peer'> & {
    readonly client?: NonNullable<Part<'tls'>['client']> & {
      readonly clientCertAuth: boolean;
      readonly reloadWithinMs: number;
    };
  };
  readonly audit?: EtcdClusterSpec['audit'];
  readonly archive?: Filled<'archive', 'interval' | 'retention' | 'verify'>;
  readonly budgetEnabled: boolean;
  readonly singleMemberEvictable: boolean;
  readonly unhealthyAfterMs: number;
  readonly replacementsPerHour: number;
  /** Members created before this time are replaced. */
  readonly rolloutAfterMs: number;
  readonly defrag?: Part<'maintenance'>['defrag'];
  readonly leadership?: EtcdClusterSpec['leadership'];
  readonly noSpaceRemedy: boolean;
  readonly paused: boolean;
}

/** An etcd cluster that the operator runs. */
export interface EtcdCluster {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: 'EtcdCluster';
  readonly metadata: ObjectMeta;
  readonly spec: EtcdClusterSpec;
  readonly status?: EtcdClusterStatus;
}
