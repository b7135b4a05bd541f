// Owns the figures of backups, by cluster. They are read from the objects at each scrape, so that
// they survive the operator, and go with the last backup of a cluster.
import type { EtcdBackup } from '../api/etcd-backup.ts';
import { parseTime } from '../api/time.ts';
import { Metric } from './metric.ts';

export function backupMetrics(backups: Iterable<EtcdBackup>): readonly Metric[] {
  const gauge = (name: string, help: string): Metric =>
    new Metric(`etcd_ts_backup_${name}`, 'gauge', help);
  const last = gauge('last_success_timestamp_seconds', 'When the last backup was stored.');
  const size = gauge('last_size_bytes', 'Size of the last backup that was stored.');
  const duration = gauge('last_duration_seconds', 'Duration of the last successful backup.');
  const failures = gauge('failures', 'Backups that failed since the last one was stored.');
  const byCluster = new Map<string, EtcdBackup[]>();
  for (const backup of backups) {
    const key = `${backup.metadata.namespace ?? 'default'}/${backup.spec.clusterName}`;
    byCluster.set(key, [...(byCluster.get(key) ?? []), backup]);
  }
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
    last.set(labels, endMs / 1000);
    size.set(labels, status.sizeBytes ?? 0);
    duration.set(labels, (endMs - (parseTime(status.startTime) ?? endMs)) / 1000);
  }
  return [last, size, duration, failures];
}

function endOf({ status }: EtcdBackup): number {
  return parseTime(status?.completionTime) ?? 0;
}
