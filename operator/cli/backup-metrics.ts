// Backup metrics per cluster. They are read from the objects at each scrape, so they survive
// operator restarts and disappear with a cluster's last backup.
import { findCondition } from '../api/conditions.ts';
import { type EtcdBackup, type EtcdBackupSchedule, timeoutMsOf } from '../api/etcd-backup.ts';
import { parseTime } from '../api/time.ts';
import { readTimetable } from '../controller/timetable.ts';
import { Metric } from './metric.ts';

export function backupMetrics(
  backups: Iterable<EtcdBackup>,
  schedules: Iterable<EtcdBackupSchedule> = [],
): readonly Metric[] {
  const storedMs = new Map<string, number>();
  const last = gauge('last_success_timestamp_seconds', 'When the last backup was stored.');
  const size = gauge('last_size_bytes', 'Size of the last backup that was stored.');
  const duration = gauge('last_duration_seconds', 'Duration of the last successful backup.');
  const failures = gauge('failures', 'Backups that failed since the last one was stored.');
  const byCluster = Map.groupBy(
    backups,
    ({ metadata, spec }) => `${metadata.namespace ?? 'default'}/${spec.clusterName}`,
  );
  for (const [key, all] of byCluster) {
    const [namespace = '', name = ''] = key.split('/');
    const labels = { namespace, name };
    const ended = all.sort((a, b) => endOf(b) - endOf(a));
    const stored = ended.findIndex(({ status }) => status?.phase === 'Succeeded');
    const newer = stored < 0 ? ended : ended.slice(0, stored);
    failures.set(labels, newer.filter(({ status }) => status?.phase === 'Failed').length);
    const status = ended[stored]?.status;
    if (status === undefined) continue;
    const endMs = parseTime(status.completionTime) ?? 0;
    storedMs.set(key, endMs);
    last.set(labels, endMs / 1000);
    size.set(labels, status.sizeBytes ?? 0);
    duration.set(labels, (endMs - (parseTime(status.startTime) ?? endMs)) / 1000);
  }
  return [last, size, duration, failures, ...scheduleMetrics(schedules, storedMs)];
}

/**
 * The last backup is overdue once the next one was due and its timeout has passed. A cluster
 * without backups counts from the creation of its schedule. With several schedules, the strictest
 * applies.
 */
function scheduleMetrics(
  schedules: Iterable<EtcdBackupSchedule>,
  storedMs: ReadonlyMap<string, number>,
): readonly Metric[] {
  const created = gauge('schedule_created_timestamp_seconds', 'When the schedule was created.');
  const maxAge = gauge('max_age_seconds', 'Age at which the last backup is overdue.');
  const deadlinesMs = new Map<string, number>();
  for (const schedule of schedules) {
    const { metadata, spec, status } = schedule;
    const isResting =
      findCondition(status?.conditions, 'Scheduled')?.reason === 'ClusterHibernated';
    if (spec.suspend === true || isResting) continue;
    const labels = { namespace: metadata.namespace ?? 'default', name: spec.backup.clusterName };
    const key = `${labels.namespace}/${labels.name}`;
    const createdMs = parseTime(metadata.creationTimestamp) ?? 0;
    const lastMs = storedMs.get(key) ?? createdMs;
    const fromMs = Math.max(lastMs, createdMs);
    const timetable = readTimetable(schedule, fromMs);
    // An invalid schedule creates no backups, so it is due immediately.
    const dueMs = timetable.kind === 'read' ? timetable.nextMs : fromMs;
    const deadlineMs = (dueMs ?? Number.POSITIVE_INFINITY) + timeoutMsOf(spec.backup);
    if (deadlineMs >= (deadlinesMs.get(key) ?? Number.POSITIVE_INFINITY)) continue;
    deadlinesMs.set(key, deadlineMs);
    created.set(labels, createdMs / 1000);
    maxAge.set(labels, (deadlineMs - lastMs) / 1000);
  }
  return [created, maxAge];
}

function gauge(name: string, help: string): Metric {
  return new Metric(`etcd_ts_backup_${name}`, 'gauge', help);
}

function endOf({ status }: EtcdBackup): number {
  return parseTime(status?.completionTime) ?? 0;
}
