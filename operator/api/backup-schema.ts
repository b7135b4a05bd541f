// The structural schemas of EtcdBackup and EtcdBackupSchedule.

import { BACKUP_POD_FIELDS } from './backup-pod-schema.ts';
import { BUCKET_SCHEMA } from './bucket-schema.ts';
import { CONDITION_SCHEMA } from './condition-schema.ts';
import { RECIPIENTS_SCHEMA, recipientNames } from './encryption-schema.ts';
import { objectName } from './pod-schema.ts';
import { flag, keyedList, record, type Schema, text, whole } from './schema.ts';
import { DURATION_PATTERN } from './time.ts';

/** Ten consecutive failures indicate a cause that needs manual attention. */
const BACKUP_ATTEMPTS_MAX = 10;
/** Each backup is an object that is listed: a year of daily ones, and a week of hourly ones. */
const BACKUPS_KEPT_MAX = 366;

export const BACKUP_PHASES = ['Pending', 'Running', 'Succeeded', 'Failed', 'Deleting'] as const;

const BACKUP_SPEC_FIELDS: Readonly<Record<string, Schema>> = {
  clusterName: objectName('Name of the EtcdCluster, in the same namespace.'),
  bucket: BUCKET_SCHEMA,
  compress: flag(
    'Compresses the backup with gzip, before any encryption. A restore recognises it.',
  ),
  encryption: record(
    'Encrypts the backup with age. A restore needs spec.backupPods.identitySecretRef of its EtcdCluster.',
    { recipients: RECIPIENTS_SCHEMA },
    { required: ['recipients'] },
  ),
  serviceAccountName: objectName(
    'ServiceAccount of the Pod that stores the backup, for access to the bucket without a Secret.',
  ),
  ...BACKUP_POD_FIELDS,
  attempts: whole('Number of attempts.', {
    minimum: 1,
    maximum: BACKUP_ATTEMPTS_MAX,
    default: 3,
  }),
  timeout: text('Timeout of the whole backup, from its creation: all waiting and all attempts.', {
    pattern: DURATION_PATTERN,
    maxLength: 16,
    default: '1h',
  }),
};

const bytes = (description: string): Schema => ({ ...whole(description), format: 'int64' });
const time = (description: string): Schema => text(description, { maxLength: 32 });

const CONDITIONS = keyedList('Complete, Ready, Stalled.', CONDITION_SCHEMA, {
  key: 'type',
  maxItems: 16,
});

export const BACKUP_SPEC_SCHEMA: Schema = record('What to save, and where.', BACKUP_SPEC_FIELDS, {
  required: ['clusterName', 'bucket'],
});

export const BACKUP_STATUS_SCHEMA: Schema = record('Last observed state of the backup.', {
  phase: text('Phase.', { enum: [...BACKUP_PHASES] }),
  attempts: whole('Number of attempts so far.'),
  startTime: time('Start of the last attempt.'),
  completionTime: time('Time when the backup was stored, or the last attempt failed.'),
  file: text('Name of the file in the bucket.', { maxLength: 1024 }),
  sizeBytes: bytes('Size of the file.'),
  sha256: text('SHA-256 of the file.', { maxLength: 64 }),
  recipients: recipientNames('Public keys that the file is encrypted to.'),
  revision: bytes('Revision of the keys in it.'),
  raftIndex: bytes('Index of the last log entry in it.'),
  hash: bytes('Hash of the keys and their history (HashKV).'),
  clusterID: text('Cluster ID, hexadecimal.', { maxLength: 16 }),
  member: text('Member that the snapshot was taken from.'),
  version: text('Version of that member.', { maxLength: 64 }),
  conditions: CONDITIONS,
});

export const SCHEDULE_SPEC_SCHEMA: Schema = record(
  'When to save, and what to keep.',
  {
    schedule: text('Cron expression with five fields, like "0 * * * *", or @daily.', {
      minLength: 1,
      maxLength: 128,
    }),
    timeZone: text('Time zone, like Europe/Berlin.', { maxLength: 64, default: 'UTC' }),
    suspend: flag('Suspends the schedule.', { default: false }),
    startingDeadline: text('Time after which a missed backup is skipped.', {
      pattern: DURATION_PATTERN,
      maxLength: 16,
      default: '30m',
    }),
    retention: record(
      'Backups to keep: any that match at least one of these rules. Others are deleted, with their files. Default: all.',
      {
        latest: kept('Number of latest backups.'),
        hourly: kept('Number of hours whose last backup is kept.'),
        daily: kept('Number of days whose last backup is kept.'),
        weekly: kept('Number of weeks whose last backup is kept.'),
        monthly: kept('Number of months whose last backup is kept.'),
      },
    ),
    failedHistoryLimit: whole('Number of failed backups to keep.', {
      minimum: 0,
      maximum: BACKUPS_KEPT_MAX,
      default: 3,
    }),
    backup: BACKUP_SPEC_SCHEMA,
  },
  { required: ['schedule', 'backup'] },
);

export const SCHEDULE_STATUS_SCHEMA: Schema = record('Last observed state of the schedule.', {
  lastScheduleTime: time('Time of the last backup that was due and started, or skipped.'),
  lastSuccessTime: time('Time when the last backup was stored.'),
  nextScheduleTime: time('Time of the next backup.'),
  conditions: keyedList('Scheduled.', CONDITION_SCHEMA, { key: 'type', maxItems: 16 }),
});

function kept(description: string): Schema {
  return whole(description, { minimum: 0, maximum: BACKUPS_KEPT_MAX });
}

export const BACKUP_SCHEMA: Schema = objectOf(
  'EtcdBackup',
  'A snapshot of an EtcdCluster, stored outside of it.',
  {
    ...BACKUP_SPEC_SCHEMA,
    'x-kubernetes-validations': [{ rule: 'self == oldSelf', message: 'spec is immutable' }],
  },
  BACKUP_STATUS_SCHEMA,
);

export const SCHEDULE_SCHEMA: Schema = objectOf(
  'EtcdBackupSchedule',
  'Creates EtcdBackups on a schedule and deletes old ones.',
  SCHEDULE_SPEC_SCHEMA,
  SCHEDULE_STATUS_SCHEMA,
);

function objectOf(kind: string, description: string, spec: Schema, status: Schema): Schema {
  return {
    type: 'object',
    description,
    required: ['spec'],
    properties: {
      apiVersion: { type: 'string', description: 'etcd-ts.io/v1alpha1.' },
      kind: { type: 'string', description: `${kind}.` },
      metadata: { type: 'object' },
      spec,
      status,
    },
  };
}
