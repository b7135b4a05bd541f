// Goal: the alert on the age of the last backup has a threshold that follows the schedule. Method:
// the metrics of schedules with and without a stored backup. A failure means missing backups that
// raise no alert, or an alert about a schedule that is on time.
import { expect, it } from 'vitest';
import type { EtcdBackup, EtcdBackupSchedule } from '../../../operator/api/etcd-backup.ts';
import { API_VERSION } from '../../../operator/api/etcd-cluster.ts';
import { backupMetrics } from '../../../operator/cli/backup-metrics.ts';

const HOUR = 3_600;
const STORED: EtcdBackup = {
  apiVersion: API_VERSION,
  kind: 'EtcdBackup',
  metadata: { name: 'one' },
  spec: { clusterName: 'main', bucket: {} },
  status: { phase: 'Succeeded', completionTime: '2026-01-02T01:00:00Z' },
};

it.each([
  ['a daily schedule', [STORED], [{ schedule: '@daily' }], 24 * HOUR],
  ['weekdays, after a Friday', [STORED], [{ schedule: '0 0 * * 1-5' }], 72 * HOUR],
  ['the stricter of two', [STORED], [{ schedule: '@hourly' }, { schedule: '@daily' }], 2 * HOUR],
  ['no backup yet', [], [{ schedule: '@daily' }], 25 * HOUR],
  ['an unreadable schedule', [], [{ schedule: 'often' }], HOUR],
  ['a suspended schedule', [STORED], [{ schedule: '@daily', suspend: true }], undefined],
])('the maximum age for %s', (_what, backups, specs, seconds) => {
  const schedules = specs.map(
    (spec): EtcdBackupSchedule => ({
      apiVersion: API_VERSION,
      kind: 'EtcdBackupSchedule',
      metadata: { name: 's', creationTimestamp: '2026-01-01T00:00:00Z' },
      spec: { ...spec, backup: STORED.spec },
    }),
  );
  const lines = backupMetrics(backups, schedules).flatMap((metric) => metric.print().split('\n'));
  const line = lines.find((each) => each.startsWith('etcd_ts_backup_max_age_seconds{'));
  expect(line && Number(line.split(' ')[1])).toBe(seconds);
});
