// The types, file names and validation of EtcdBackup and EtcdBackupSchedule (etcd-ts.io/v1alpha1).
import { BACKUP_SPEC_SCHEMA, SCHEDULE_SPEC_SCHEMA } from './backup-schema.ts';
import { ONE_BUCKET } from './bucket-schema.ts';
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

/** A backup location. Exactly one of `s3` and `volume` is set. */
export type BucketSpec = EtcdBackupSpec['bucket'];

/**
 * The file name of an attempt. The UID distinguishes it from an earlier backup of the same name,
 * and the number from an attempt that was presumed dead.
 */
export function backupFile({ metadata, spec }: EtcdBackup, attempt: number): string {
  const { name, namespace = 'default', uid = '', creationTimestamp = '' } = metadata;
  const time = creationTimestamp.replaceAll(/[-:]/g, '');
  return `${namespace}/${spec.clusterName}/${time}-${name}-${uid.slice(0, 8)}-${attempt}.db`;
}

export function timeoutMsOf({ timeout = '1h' }: EtcdBackupSpec): number {
  return parseDuration(timeout) ?? 0;
}

export function validateBackup(spec: EtcdBackupSpec): readonly Problem[] {
  return [...checkSchema(BACKUP_SPEC_SCHEMA, spec, 'spec'), ...bucketProblems(spec.bucket, 'spec')];
}

export function validateSchedule(spec: EtcdBackupScheduleSpec): readonly Problem[] {
  const shape = checkSchema(SCHEDULE_SPEC_SCHEMA, spec, 'spec');
  return [...shape, ...bucketProblems(spec.backup?.bucket, 'spec.backup')];
}

function bucketProblems(bucket: BucketSpec | undefined, path: string): readonly Problem[] {
  const isOne = (bucket?.s3 === undefined) !== (bucket?.volume === undefined);
  return isOne ? [] : [{ path: `${path}.bucket`, message: ONE_BUCKET.message }];
}
