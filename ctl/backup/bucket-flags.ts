// The flags that specify a bucket, and helpers that open it.

import {
  BUCKET_ADDRESSES,
  BUCKET_OPTION_FLAGS,
  type BucketOptions,
  readBucketOptions,
} from '../../lib/base/bucket-options.ts';
import { type Bucket, BucketError } from '../../lib/bucket/bucket.ts';
import { openBucket } from '../../lib/bucket/open-bucket.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { processBudget } from '../../lib/process/memory-tuning.ts';
import { boolFlag, textFlag } from '../flag-specs.ts';

/** The options of all stores. */
export const STORE_FLAGS: readonly FlagSpec[] = BUCKET_OPTION_FLAGS.map(({ name, kind, usage }) =>
  kind === 'bool' ? boolFlag(name, usage, true) : textFlag(name, usage),
);

export const BUCKET_FLAGS: readonly FlagSpec[] = [
  textFlag('bucket', `${BUCKET_ADDRESSES} (required)`),
  ...STORE_FLAGS,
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
  const bufferBytes = processBudget()?.uploadBytes ?? Infinity;
  const bucket = await openBucket(address, { ...optionsOf(address, flags), bufferBytes }).catch(
    (error: unknown) => {
      throw error instanceof BucketError ? badArgs(error.message) : error;
    },
  );
  try {
    return await use(bucket);
  } finally {
    bucket.close();
  }
}

function optionsOf(address: string, flags: FlagSet): BucketOptions {
  return readBucketOptions(address, ({ name, kind, choices }) => {
    if (kind === 'bool') return flags.changed(name) ? flags.bool(name) : '';
    const text = flags.text(name);
    if (text === '' || choices === undefined || choices.includes(text)) return text;
    throw badArgs(`--${name} must be one of ${choices.join(', ')}`);
  });
}
