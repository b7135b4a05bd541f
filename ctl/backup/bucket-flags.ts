// The flags that specify a bucket, and helpers that open it.
import { type Bucket, BucketError } from '../../lib/bucket/bucket.ts';
import { openBucket, type S3Options } from '../../lib/bucket/open-bucket.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';

const ENCRYPTIONS = ['AES256', 'aws:kms'] as const;

/** Settings for S3-compatible servers and non-default Amazon S3 access. */
export const S3_FLAGS: readonly FlagSpec[] = [
  flag('s3-endpoint', 'URL of an S3 server other than Amazon S3'),
  flag(
    's3-region',
    'region (default: AWS_REGION, AWS_DEFAULT_REGION; else us-east-1 with --s3-endpoint)',
  ),
  {
    name: 's3-path-style',
    kind: 'bool',
    initial: 'true',
    usage: 'use path-style instead of virtual-hosted requests; without --s3-endpoint only if given',
  },
  flag('s3-ca-file', 'file with additional CA certificates that verify the server'),
  flag('s3-encryption', 'server-side encryption: AES256 or aws:kms'),
  flag('s3-kms-key-id', 'KMS key; implies --s3-encryption=aws:kms'),
];

export const BUCKET_FLAGS: readonly FlagSpec[] = [
  flag('bucket', 's3://BUCKET/PREFIX or file:///FOLDER (required)'),
  ...S3_FLAGS,
];

export async function withBucket<Result>(
  flags: FlagSet,
  use: (bucket: Bucket) => Promise<Result>,
): Promise<Result> {
  const address = flags.text('bucket');
  if (address === '') throw badArgs('--bucket is required');
  return await withBucketAt(address, flags, use);
}

/** For commands that take the address from another flag. */
export async function withBucketAt<Result>(
  address: string,
  flags: FlagSet,
  use: (bucket: Bucket) => Promise<Result>,
): Promise<Result> {
  const bucket = await openBucket(address, optionsOf(flags)).catch((error: unknown) => {
    throw error instanceof BucketError ? badArgs(error.message) : error;
  });
  try {
    return await use(bucket);
  } finally {
    bucket.close();
  }
}

function optionsOf(flags: FlagSet): S3Options {
  const given = <K extends string>(key: K, name: string): { readonly [P in K]?: string } =>
    flags.text(name) === '' ? {} : ({ [key]: flags.text(name) } as { [P in K]: string });
  const encryption = ENCRYPTIONS.find((each) => each === flags.text('s3-encryption'));
  if (encryption === undefined && flags.text('s3-encryption') !== '') {
    throw badArgs(`--s3-encryption must be one of ${ENCRYPTIONS.join(', ')}`);
  }
  const hasStyle = flags.text('s3-endpoint') !== '' || flags.changed('s3-path-style');
  return {
    ...given('endpoint', 's3-endpoint'),
    ...(hasStyle ? { pathStyle: flags.bool('s3-path-style') } : {}),
    ...given('region', 's3-region'),
    ...given('caFile', 's3-ca-file'),
    ...(encryption === undefined ? {} : { encryption }),
    ...given('kmsKeyId', 's3-kms-key-id'),
  };
}

function flag(name: string, usage: string): FlagSpec {
  return { name, kind: 'text', initial: '', usage };
}
