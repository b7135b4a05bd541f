// Reconciles an EtcdBackupSchedule: creates an EtcdBackup when one is due and none of its own is
// running, and deletes those that retention does not keep. Backups are matched by the schedule's
// UID, so those of an earlier schedule with the same name are never deleted.
import type { BackupReason } from '../../api/backup-reasons.ts';
import { mergeConditions } from '../../api/conditions.ts';
import {
  type EtcdBackup,
  type EtcdBackupSchedule,
  validateSchedule,
} from '../../api/etcd-backup.ts';
import { API_VERSION } from '../../api/etcd-cluster.ts';
import type { EtcdBackupScheduleStatus } from '../../api/gen/etcd-backup.ts';
import { canonicalJson } from '../../api/hash.ts';
import { LABEL_CLUSTER, LABEL_SCHEDULE_UID } from '../../api/labels.ts';
import type { Condition } from '../../api/meta.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { problemsText } from '../../api/validation.ts';
import { type EventText, normal, warning } from '../../model/action.ts';
import type { BackupAct, BackupStep, ObservedBackups, Timetable } from '../../model/backups.ts';
import { isOver } from './backup.ts';
import { keptTimes } from './retention.ts';

const MINUTE_MS = 60 * 1000;

export interface ScheduleSituation {
  readonly observed: ObservedBackups;
  readonly nowMs: number;
  readonly schedule: EtcdBackupSchedule;
  readonly timetable: Timetable;
}

/** Creates the backup that is due, then expires old ones. */
export function stepSchedule(situation: ScheduleSituation): readonly BackupStep[] {
  const { schedule, observed } = situation;
  if (schedule.metadata.deletionTimestamp !== undefined) return [];
  const own = observed.backups.filter(
    ({ metadata }) =>
      metadata.labels?.[LABEL_SCHEDULE_UID] === schedule.metadata.uid &&
      metadata.deletionTimestamp === undefined,
  );
  const due = stepTimes(situation, own);
  const problems = validateSchedule(schedule.spec);
  const expired = problems.length > 0 ? [] : expire(situation, own);
  return [...(due === undefined ? [] : [due]), ...expired];
}

function stepTimes(
  situation: ScheduleSituation,
  own: readonly EtcdBackup[],
): BackupStep | undefined {
  const { schedule, timetable, nowMs } = situation;
  const problems = validateSchedule(schedule.spec);
  if (problems.length > 0)
    return report(situation, own, ['False', 'InvalidSpec', problemsText(problems)]);
  if (timetable.kind === 'unreadable') {
    return report(situation, own, ['False', 'InvalidSchedule', timetable.problem]);
  }
  if (schedule.spec.suspend === true) {
    return report(situation, own, ['False', 'Suspended', 'spec.suspend is set']);
  }
  if (situation.observed.cluster?.spec.replicas === 0) {
    return report(situation, own, [
      'False',
      'ClusterHibernated',
      'the cluster has spec.replicas 0',
    ]);
  }
  const condition = ['True', 'Scheduled', `${schedule.spec.schedule}`] as const;
  const isBusy = own.some((backup) => !isOver(backup) && backup.status?.phase !== 'Deleting');
  if (timetable.dueMs !== undefined && !isBusy) {
    const backup = buildBackup(schedule, timetable.dueMs);
    return report(situation, own, condition, {
      lastMs: timetable.dueMs,
      acts: [{ kind: 'createBackup', backup }],
      event: normal('BackupScheduled', `created ${backup.metadata.name}`),
    });
  }
  if (timetable.dueMs === undefined && timetable.isMissed) {
    const event = warning('BackupSkipped', 'a backup was not started within startingDeadline');
    return report(situation, own, condition, { lastMs: nowMs, acts: [], event });
  }
  return report(situation, own, condition);
}

/** Named after its scheduled minute, like the Jobs of a CronJob, so it is never created twice. */
function buildBackup({ metadata, spec }: EtcdBackupSchedule, dueMs: number): EtcdBackup {
  const { name, namespace = 'default', uid = '' } = metadata;
  return {
    apiVersion: API_VERSION,
    kind: 'EtcdBackup',
    metadata: {
      name: `${name}-${Math.floor(dueMs / MINUTE_MS)}`,
      namespace,
      labels: { [LABEL_CLUSTER]: spec.backup.clusterName, [LABEL_SCHEDULE_UID]: uid },
    },
    spec: spec.backup,
  };
}

/** Files are deleted by the backup itself: see backup.ts. */
function expire(
  { schedule, nowMs }: ScheduleSituation,
  own: readonly EtcdBackup[],
): readonly BackupStep[] {
  const { retention = {}, failedHistoryLimit = 3 } = schedule.spec;
  const timeOf = ({ metadata }: EtcdBackup): number =>
    parseTime(metadata.creationTimestamp) ?? nowMs;
  const stored = own.filter(({ status }) => status?.phase === 'Succeeded');
  const kept = keptTimes(stored.map(timeOf), retention);
  const failed = own
    .filter(({ status }) => status?.phase === 'Failed')
    .sort((a, b) => timeOf(b) - timeOf(a));
  const expired = [
    ...stored.filter((backup) => !kept.has(timeOf(backup))),
    ...failed.slice(failedHistoryLimit),
  ];
  return expired.map((backup) => ({
    subject: backup,
    acts: [],
    changed: { ...backup, status: { ...backup.status, phase: 'Deleting' } },
    events: [normal('BackupExpired', `${schedule.metadata.name} no longer keeps it`)],
  }));
}

interface Done {
  readonly lastMs: number;
  readonly acts: readonly BackupAct[];
  readonly event: EventText;
}

/** Returns undefined if there is no action and the status is unchanged. */
function report(
  { schedule, timetable, nowMs }: ScheduleSituation,
  own: readonly EtcdBackup[],
  [isTrue, reason, message]: readonly [Condition['status'], BackupReason, string],
  done?: Done,
): BackupStep | undefined {
  const before = schedule.status ?? {};
  const lastScheduleTime = done === undefined ? before.lastScheduleTime : formatTime(done.lastMs);
  const stored = own.flatMap(({ status }) =>
    status?.phase === 'Succeeded' ? (status.completionTime ?? []) : [],
  );
  const lastSuccessTime = stored.sort().at(-1) ?? before.lastSuccessTime;
  const nextMs = timetable.kind === 'read' && isTrue === 'True' ? timetable.nextMs : undefined;
  const at = { generation: schedule.metadata.generation ?? 0, nowMs };
  const drafts = [{ type: 'Scheduled', status: isTrue, reason, message }];
  const status: EtcdBackupScheduleStatus = {
    ...(lastScheduleTime === undefined ? {} : { lastScheduleTime }),
    ...(lastSuccessTime === undefined ? {} : { lastSuccessTime }),
    ...(nextMs === undefined ? {} : { nextScheduleTime: formatTime(nextMs) }),
    conditions: mergeConditions(before.conditions, drafts, at),
  };
  if (done === undefined && canonicalJson(status) === canonicalJson(before)) return undefined;
  return {
    subject: schedule,
    acts: done?.acts ?? [],
    changed: { ...schedule, status },
    events: done === undefined ? [] : [done.event],
  };
}
