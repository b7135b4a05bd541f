// Types for the observed state of a cluster's backups, and for actions on them. Backups are planned
// separately from the cluster, since they change no member.
import type { EtcdBackup, EtcdBackupSchedule } from '../api/etcd-backup.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { PassedOn, Pod } from '../api/kube-objects.ts';
import type { ObjectMeta } from '../api/meta.ts';
import type { EventText, Named } from './action.ts';

/** A Pod that runs etcd-ts-backup once. */
export interface AgentPod {
  readonly apiVersion: 'v1';
  readonly kind: 'Pod';
  readonly metadata: ObjectMeta;
  readonly spec: PassedOn;
  /** Not a Pod field: the containers without our default resources, in case those are refused. */
  readonly plainContainers?: readonly PassedOn[];
}

/** A schedule, evaluated at one point in time. */
export type Timetable =
  | {
      readonly kind: 'read';
      /** The latest due time, if its backup may still be started. */
      readonly dueMs?: number;
      /** The latest due time is past its starting deadline. */
      readonly isMissed: boolean;
      readonly nextMs?: number;
    }
  /** `problem` says why the schedule cannot be read. */
  | { readonly kind: 'unreadable'; readonly problem: string };

export interface ObservedBackups {
  /** Undefined when there is no cluster of this name. */
  readonly cluster?: EtcdCluster;
  readonly backups: readonly EtcdBackup[];
  readonly schedules: readonly EtcdBackupSchedule[];
  /** Pods of backups: their owner is an EtcdBackup. */
  readonly pods: readonly Pod[];
  /** By UID of the schedule. */
  readonly timetables: ReadonlyMap<string, Timetable>;
  /** Image with etcd-ts-backup. */
  readonly agentImage: string;
}

export type BackupAct =
  | { readonly kind: 'createBackup'; readonly backup: EtcdBackup }
  | { readonly kind: 'createAgent'; readonly pod: AgentPod }
  | ({ readonly kind: 'deleteAgent' } & Named)
  | ({ readonly kind: 'deleteBackup' } & Named);

/** The work on one object, in order. A failure ends only this step. */
export interface BackupStep {
  readonly subject: EtcdBackup | EtcdBackupSchedule;
  readonly acts: readonly BackupAct[];
  /** The subject with its new status; undefined if the status is unchanged. */
  readonly changed?: EtcdBackup | EtcdBackupSchedule;
  readonly events: readonly EventText[];
}
