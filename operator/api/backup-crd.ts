// The CustomResourceDefinitions of EtcdBackup and EtcdBackupSchedule as data.

import { BACKUP_SCHEMA, SCHEDULE_SCHEMA } from './backup-schema.ts';
import {
  AGE,
  type CustomResourceDefinition,
  column,
  definition,
  type PrinterColumn,
} from './crd.ts';

const BACKUP_COLUMNS: readonly PrinterColumn[] = [
  column('Cluster', '.spec.clusterName', 'Its EtcdCluster.'),
  column('Phase', '.status.phase', 'Phase.'),
  { ...column('Revision', '.status.revision', 'Revision of the keys in it.'), type: 'integer' },
  { ...column('Size', '.status.sizeBytes', 'Size of the file in bytes.'), type: 'integer' },
  AGE,
  { ...column('File', '.status.file', 'Name of the file in the bucket.'), priority: 1 },
];

const SCHEDULE_COLUMNS: readonly PrinterColumn[] = [
  column('Cluster', '.spec.backup.clusterName', 'Its EtcdCluster.'),
  column('Schedule', '.spec.schedule', 'Cron expression.'),
  { ...column('Last success', '.status.lastSuccessTime', 'Last stored backup.'), type: 'date' },
  column('Next', '.status.nextScheduleTime', 'Time of the next backup.'),
  AGE,
];

export const BACKUP_CRD: CustomResourceDefinition = definition({
  kind: 'EtcdBackup',
  plural: 'etcdbackups',
  shortNames: ['etcdb'],
  columns: BACKUP_COLUMNS,
  schema: BACKUP_SCHEMA,
  subresources: { status: {} },
});

export const SCHEDULE_CRD: CustomResourceDefinition = definition({
  kind: 'EtcdBackupSchedule',
  plural: 'etcdbackupschedules',
  shortNames: ['etcdbs'],
  columns: SCHEDULE_COLUMNS,
  schema: SCHEDULE_SCHEMA,
  subresources: { status: {} },
});
