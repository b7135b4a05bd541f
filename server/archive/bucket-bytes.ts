// Reads and writes small bucket files in memory.

import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { concatBytes, equalBytes } from '../../lib/base/bytes.ts';
import type { Bucket, BucketFailure } from '../../lib/bucket/bucket.ts';
import { isEncryptedName } from '../../lib/bucket/encrypted-bucket.ts';
import { noteBuffers } from '../../lib/process/garbage.ts';
import { GzipError, gunzipped } from '../../lib/process/gzip.ts';
import { ArchiveError } from './archive-error.ts';

/**
 * Stores bytes under a name unique to this member. If the name exists, an earlier attempt was
 * interrupted or its response was lost. That file is kept if `isAsGood` accepts it, because
 * deletion may be forbidden, and a delayed deletion would remove the new file.
 */
export async function putBytes(
  bucket: Bucket,
  name: string,
  bytes: Uint8Array,
  isAsGood: (stored: Uint8Array) => boolean = (stored) => equalBytes(stored, bytes),
): Promise<void> {
  const file = {
    sizeBytes: bytes.length,
    sha256: createHash('sha256').update(bytes).digest('hex'),
    read: () => Readable.from([bytes]),
  };
  try {
    await bucket.put(name, file);
  } catch (error) {
    if (!isFailure(error, 'taken')) throw error;
    const isStored = (await bucket.find(name)) !== undefined;
    // The name of an encrypted segment identifies its entries, and the writer may have no key.
    if (isStored && isEncryptedName(name)) return;
    if (isStored && (await readBytes(bucket, name).then(isAsGood, falseIfDamaged))) return;
    await bucket.remove(name);
    await bucket.put(name, file);
  }
}

function falseIfDamaged(error: unknown): false {
  if (error instanceof ArchiveError) return false;
  throw error;
}

/** Decompressed. Throws ArchiveError for gzip data that is damaged. */
export async function readBytes(bucket: Bucket, name: string): Promise<Uint8Array> {
  return await joined(gunzipped(name, await bucket.read(name))).catch((cause: unknown) => {
    throw cause instanceof GzipError ? new ArchiveError(cause.message, { cause }) : cause;
  });
}

export async function joined(source: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  // Not node:stream/consumers, whose Blob makes two more copies of a segment.
  const bytes = concatBytes(await Array.fromAsync(source));
  noteBuffers(2 * bytes.length);
  return bytes;
}

/** Checks the property rather than the class, because the S3 part has its own class. */
export function isFailure(error: unknown, failure: BucketFailure): boolean {
  return error instanceof Error && 'failure' in error && error.failure === failure;
}

export function namesOf(bucket: Bucket, prefix: string): Promise<string[]> {
  return Array.fromAsync(bucket.list(prefix), ({ name }) => name);
}
