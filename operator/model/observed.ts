// Owns the type of what the controller saw. Every part says whether it could be seen: the planner
// never takes silence for an answer. Objects are those of this very cluster: Pods, Services and the
// budget controlled by its UID, all EtcdMembers that name it, and claims with its label (the
// planner looks at their UID label itself). Objects may be as old as an informer's cache; the
// member list is read live, from the leader (linearizable), or is unknown.

import type { EtcdBackup, EtcdBackupSchedule } from '../api/etcd-backup.ts';
import type { EtcdCluster, EtcdClusterStatus } from '../api/etcd-cluster.ts';
import type { EtcdMember } from '../api/etcd-member.ts';
import type {
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  Service,
} from '../api/kube-objects.ts';
import type { InvalidSpec } from '../api/valid-spec.ts';
import type { ObservedAuth, ObservedLogin } from './auth.ts';
import type { ObservedRequest } from './cert-manager.ts';
import type { LoadedCertificates } from './loaded.ts';
import type { Outcomes } from './outcome.ts';
import type { ObservedSecret } from './secrets.ts';

/** Namespace and name of a cluster. */
export interface ClusterKey {
  readonly namespace: string;
  readonly name: string;
}

/** How the operator becomes a user, where members ask for one. */
export interface MemberLogin {
  /** "namespace/name" of the cluster. */
  readonly cluster: string;
  /** Members that may be asked for a token: learners give none. */
  readonly urls: readonly string[];
  /** "namespace/name" of Secrets with a password: the first that is accepted counts. */
  readonly secrets: readonly string[];
  /** The certificate of the call says who calls: a password is tried only if that is refused. */
  readonly isCertified: boolean;
}

/** Where a member is reached. */
export interface MemberEndpoint {
  readonly name: string;
  readonly url: string;
  /** "namespace/name" of the Secret with the certificate for calls; undefined in plain text. */
  readonly secret?: string;
  readonly login?: MemberLogin;
}

/** A line of the member list. IDs are hexadecimal, as etcdctl prints them. */
export interface ListedMember {
  readonly id: string;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

export interface MemberList {
  readonly kind: 'known';
  readonly clusterId: string;
  readonly entries: readonly ListedMember[];
}

export type MemberListResult = MemberList | { readonly kind: 'unknown'; readonly message: string };

/** What a member says about itself. */
export interface MemberAnswer {
  readonly kind: 'answered';
  readonly memberId: string;
  readonly clusterId: string;
  /** Undefined while it knows of no leader. */
  readonly leaderId?: string;
  readonly isLearner: boolean;
  readonly version: string;
  readonly dbSizeBytes: number;
  /** Without what a defragmentation would free. */
  readonly dbInUseBytes: number;
  /** Undefined before etcd 3.6, which does not say. */
  readonly dbQuotaBytes?: number;
  /** The version that the cluster is being made ready for: "3.6.0". Before etcd 3.6 never told. */
  readonly downgradeTarget?: string;
  /** Of the data: a member of this version or a later one can read it. */
  readonly storageVersion?: string;
  readonly revision?: number;
  readonly raftTerm: number;
  readonly raftAppliedIndex: number;
  /** Whether it knows of alarms; which they are, the cluster is asked. */
  readonly hasAlarms: boolean;
  /** Undefined for a member that does not report it, such as Go etcd. */
  readonly disk?: DiskReport;
}

export interface DiskReport {
  readonly isStalled: boolean;
  /** Damage that is not repaired yet; empty without any. */
  readonly damage: string;
  readonly advice: string;
  /** 0 for never. */
  readonly lastRepairMs: number;
  readonly lastRepaired: string;
}

export type StatusResult =
  | MemberAnswer
  | {
      readonly kind: 'failed';
      readonly message: string;
      /** By its metrics: it runs, and is replaying its log. */
      readonly appliedIndex?: number;
    };

export interface Alarm {
  readonly memberId: string;
  readonly type: 'NOSPACE' | 'CORRUPT';
}

/** What the leader tells of the archive of its log. */
export interface ArchiveFigures {
  /** Age of the oldest write that may be missing. */
  readonly lagMs: number;
  /** Unix time of the newest base; 0 without one, and then nothing can be restored. */
  readonly baseMs: number;
  /** Of the newest base that was verified by a restore; 0 without one. */
  readonly verifiedMs: number;
  readonly isVerifyFailing: boolean;
  /** When the log after the newest base was last verified. */
  readonly checkedMs?: number;
  /** Times that can be restored, ascending; undefined until the leader has listed the archive. */
  readonly ranges?: readonly { readonly fromMs: number; readonly untilMs: number }[];
  /** The bucket refuses the member's keys, or they lack a permission. */
  readonly isDenied?: boolean;
  /** A restore of the end would be refused. */
  readonly isEndMissing?: boolean;
}

export interface ObservedArchive {
  /** The leader. */
  readonly member: string;
  /** Undefined when it writes no archive. */
  readonly figures: ArchiveFigures | undefined;
}

/** What the container that restores reports while it runs. */
export type RestoreProgress = Omit<NonNullable<EtcdClusterStatus['restoreProgress']>, 'time'>;

export interface Restoring {
  /** The one that the specification names, if it is there. */
  readonly backup?: EtcdBackup;
  /** Image with etcd-ts-backup. */
  readonly agentImage: string;
  /** Of the keys that the first member has, at the revision that was restored. */
  readonly hash?: number;
  readonly progress?: RestoreProgress;
}

export interface ObservedNode {
  readonly isReady: boolean;
  /** Its label topology.kubernetes.io/zone. */
  readonly zone?: string;
}

/** What comes from the API server, out of informers' caches. */
export interface ObservedObjects {
  readonly cluster: EtcdCluster;
  /** Set when the written spec breaks a rule: `cluster` has the one that stands in for it. */
  readonly invalidSpec?: InvalidSpec;
  readonly members: readonly EtcdMember[];
  /** Of an earlier cluster of this name, or restored without an owner. */
  readonly strayPods?: readonly Pod[];
  readonly strayMembers?: readonly EtcdMember[];
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly headlessService?: Service;
  readonly clientService?: Service;
  /** One for each member, where the specification wants them or did. */
  readonly memberServices: readonly Service[];
  readonly budget?: PodDisruptionBudget;
  /** By name: those that hold the certificates of the cluster. */
  readonly secrets: ReadonlyMap<string, ObservedSecret>;
  /** By name: those with passwords of users that the operator looks after. */
  readonly logins: ReadonlyMap<string, ObservedLogin>;
  /** By name: what cert-manager was asked for. Undefined until that was looked up. */
  readonly requests?: ReadonlyMap<string, ObservedRequest>;
  /** By name: the Nodes of the Pods, as far as the operator may read them. */
  readonly nodes?: ReadonlyMap<string, ObservedNode>;
  /** The end of all names of the Kubernetes cluster. */
  readonly clusterDomain: string;
  /** Of a cluster that starts from a backup, until it has started. */
  readonly restoring?: Restoring;
  /** Pods that fetch a backup for a restore in place; they are not among `pods`. */
  readonly restorePods?: readonly Pod[];
  /** Those that name the cluster. */
  readonly backups: readonly EtcdBackup[];
  readonly schedules: readonly EtcdBackupSchedule[];
  /** Whether the API server has policy/v1. */
  readonly hasPolicyApi: boolean;
}

export interface Observed extends ObservedObjects {
  readonly memberList: MemberListResult;
  /** Until the cluster has an ID: the one that its first member gets on an empty volume. */
  readonly seedId?: string;
  /** By member name; a member that was not asked is not in it. */
  readonly statuses: ReadonlyMap<string, StatusResult>;
  /**
   * By member name; asked while an authority is being replaced. One that did not answer is not in
   * it.
   */
  readonly loaded?: ReadonlyMap<string, LoadedCertificates>;
  /** Undefined when the alarms could not be read. */
  readonly alarms?: readonly Alarm[];
  /** Undefined when there was no reason to ask, and when there was no answer. */
  readonly archive?: ObservedArchive;
  /** Undefined when there was no reason to ask. */
  readonly auth?: ObservedAuth;
  /** What became of the operator's last writes, since it was started. */
  readonly outcomes: Outcomes;
  /** Other clusters roll first: healthy Pods with an old configuration stay. */
  readonly isRollQueued?: boolean;
}
