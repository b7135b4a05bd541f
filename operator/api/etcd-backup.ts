// The types, file names and validation of EtcdBackup and EtcdBackupSchedule (etcd-ts.io/v1alpha1).

import { BACKUP_SPEC_SCHEMA, SCHEDULE_SPEC_SCHEMA } from './backup-schema.ts';
import { ONE_BUCKET } from './bucket-schema.ts';
import { areRecipientsValid, BAD_RECIPIENT } from './encryption-schema.ts';
import type { API_VERSION } from './etcd-cluster.ts';
import type {
  EtcdBackupScheduleSpec,
  EtcdBackupScheduleStatus,
  EtcdBackupSpec,
  EtcdBackupStatus,
} from './gen/etcd-backup.ts';
import type { ObjectMeta } from './meta.ts';
import { checkSchema, type Problem } from './schema.ts';
import { parseDuration } from './time.ts';

export interface EtcdBackup {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: 'EtcdBackup';
  readonly metadata: ObjectMeta;
  readonly spec: EtcdBackupSpec;
  readonly status?: EtcdBackupStatus;
}

export interface EtcdBackupSchedule {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: 'EtcdBackupSchedule';
  readonly metadata: ObjectMeta;
  readonly spec: EtcdBackupScheduleSpec;
  readonly status?: EtcdBackupScheduleStatus;
}

/** A backup location. Exactly one field is set. */
export type BucketSpec = EtcdBackupSpec['bucket'];

/** Picks the location from an object that has other fields too. */
export function bucketIn({ s3, azure, volume }: BucketSpec): BucketSpec {
  return { ...(s3 && { s3 }), ...(azure && { azure }), ...(volume && { volume }) };
}

/** A folder in an object store. */
export function bucketBelow({ s3, azure }: BucketSpec, folder: string | undefined): BucketSpec {
  const prefix = [(s3 ?? azure)?.prefix, folder].filter((part) => part !== undefined).join('/');
  const moved = prefix === '' ? {} : { prefix };
  return {
    ...(s3 && { s3: { ...s3, ...moved } }),
    ...(azure && { azure: { ...azure, ...moved } }),
  };
}

/**
 * The file name of an attempt. The UID distinguishes it from an earlier backup of the same name,
 * and the number from an attempt that was presumed dead.
 */
export function backupFile({ metadata, spec }: EtcdBackup, attempt: number): string {
  const { name, namespace = 'default', uid = '', creationTimestamp = '' } = metadata;
  const time = creationTimestamp.replaceAll(/[-:]/g, '');
  const extension = `db${spec.compress ? '.gz' : ''}${spec.encryption ? '.age' : ''}`;
  return `${namespace}/${spec.clusterName}/${time}-${name}-${uid.slice(0, 8)}-${attempt}.${extension}`;
}

export function timeoutMsOf({ timeout = '1h' }: EtcdBackupSpec): number {
  return parseDuration(timeout) ?? 0;
}

export function validateBackup(spec: EtcdBackupSpec): readonly Problem[] {
  return [...checkSchema(BACKUP_SPEC_SCHEMA, spec, 'spec'), ...ruleProblems(spec, 'spec')];
}

export function validateSchedule(spec: EtcdBackupScheduleSpec): readonly Problem[] {
  const shape = checkSchema(SCHEDULE_SPEC_SCHEMA, spec, 'spec');
  return [...shape, ...ruleProblems(spec.backup, 'spec.backup')];
}

function ruleProblems(spec: EtcdBackupSpec | undefined, path: string): readonly Problem[] {
  if (Object.keys(bucketIn(spec?.bucket ?? {})).length !== 1)
    return [{ path: `${path}.bucket`, message: ONE_BUCKET.message }];
  if (areRecipientsValid(spec?.encryption)) return [];
  return [{ path: `${path}.encryption.recipients`, message: BAD_RECIPIENT }];
}
