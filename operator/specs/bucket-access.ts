// Gives a container access to a backup's bucket: flags for etcd-ts-backup, keys in its environment,
// and mounts. Keys stay in their Secret, from which the kubelet injects them.
import type { BucketSpec } from '../api/etcd-backup.ts';
import type { PassedOn } from '../api/kube-objects.ts';

const VOLUME_MOUNT = '/backups';
const CA_MOUNT = '/etc/backup-ca';
const KEYS = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'] as const;

type S3 = NonNullable<BucketSpec['s3']>;

export interface BucketAccess {
  readonly args: readonly string[];
  readonly env: readonly PassedOn[];
  readonly volumes: readonly PassedOn[];
  readonly mounts: readonly PassedOn[];
}

export function bucketAccess({ s3, volume }: BucketSpec): BucketAccess {
  if (s3 !== undefined) return s3Access(s3);
  const { claimName = '', path } = volume ?? {};
  const name = 'backups';
  return {
    args: [`--bucket=file://${VOLUME_MOUNT}${path === undefined ? '' : `/${path}`}`],
    env: [],
    volumes: [{ name, persistentVolumeClaim: { claimName } }],
    mounts: [{ name, mountPath: VOLUME_MOUNT }],
  };
}

export type Setting = readonly [name: string, value: string | boolean | undefined];

export function s3Url({ bucket, prefix }: S3): string {
  return `s3://${bucket}${prefix === undefined ? '' : `/${prefix}`}`;
}

/**
 * The S3 flags of etcd-ts-backup. Members have the same flags with the prefix "archive-". Without
 * `keysDirectory` the keys are in the environment.
 */
export function s3Settings(
  s3: S3,
  { caDirectory, keysDirectory }: { readonly caDirectory: string; readonly keysDirectory?: string },
): readonly Setting[] {
  return [
    ['s3-endpoint', s3.endpoint],
    ['s3-region', s3.region],
    ['s3-path-style', s3.pathStyle],
    ['s3-keys-dir', s3.credentialsSecretRef && keysDirectory],
    ['s3-ca-file', s3.caSecretRef && `${caDirectory}/ca.crt`],
    ['s3-encryption', s3.encryption],
    ['s3-kms-key-id', s3.kmsKeyID],
  ];
}

function s3Access(s3: S3): BucketAccess {
  const { credentialsSecretRef: keys, caSecretRef: authorities } = s3;
  const flags: readonly Setting[] = [
    ['bucket', s3Url(s3)],
    ...s3Settings(s3, { caDirectory: CA_MOUNT }),
  ];
  const name = 'backup-ca';
  return {
    args: flags.flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`)),
    env:
      keys === undefined
        ? []
        : KEYS.map((key) => ({
            name: key,
            valueFrom: {
              secretKeyRef: { name: keys.name, key, optional: key === 'AWS_SESSION_TOKEN' },
            },
          })),
    volumes: authorities === undefined ? [] : [{ name, secret: { secretName: authorities.name } }],
    mounts: authorities === undefined ? [] : [{ name, mountPath: CA_MOUNT, readOnly: true }],
  };
}
