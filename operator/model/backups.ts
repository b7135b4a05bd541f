// Owns what is known about the backups of one cluster, and what may be done about them. They are
// decided on apart from the cluster: saving changes no member.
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
  /** No field of a Pod: the containers without our default resources, in case those are refused. */
  readonly plainContainers?: readonly PassedOn[];
}

/** What a schedule asks for at a time. */
export type Timetable =
  | {
      readonly kind: 'read';
      /** The last time that was due, and may still be kept. */
      readonly dueMs?: number;
      /** A time was due so long ago that nothing is started for it any more. */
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

/** What is done about one object, in this order; a failure ends the step, and no other. */
export interface BackupStep {
  readonly subject: EtcdBackup | EtcdBackupSchedule;
  readonly acts: readonly BackupAct[];
  /** The subject with its new status; undefined when that stays as it is. */
  readonly changed?: EtcdBackup | EtcdBackupSchedule;
  readonly events: readonly EventText[];
}
