// The file written by `etcdctl snapshot save`: a database followed by its SHA-256. A database
// consists of whole pages, so a size of 32 modulo 512 indicates the hash.
import { createHash } from 'node:crypto';
import { equalBytes } from '../../../lib/base/bytes.ts';
import type { DiskFile } from '../file-system.ts';
import { BLOCK_BYTES } from './limits.ts';
import { BboltError } from './page.ts';

export const SHA256_BYTES = 32;

const SECTOR_BYTES = 512;

/** True if the size indicates a trailing hash. */
export function hasHash(sizeBytes: number): boolean {
  return sizeBytes % SECTOR_BYTES === SHA256_BYTES;
}

/** SHA-256 of the first `sizeBytes` of a file, or of all of it. */
export function hashFile(file: DiskFile, sizeBytes: number = file.sizeBytes()): Uint8Array {
  const hash = createHash('sha256');
  const block = new Uint8Array(BLOCK_BYTES);
  let offset = 0;
  while (offset < sizeBytes) {
    const wanted = Math.min(block.length, sizeBytes - offset);
    const count = file.read(block.subarray(0, wanted), offset);
    if (count === 0) throw new BboltError(`${file.path}: file ends at ${offset}`);
    hash.update(block.subarray(0, count));
    offset += count;
  }
  return new Uint8Array(hash.digest());
}

/** Appends the hash and fsyncs the file. */
export function appendHash(file: DiskFile): void {
  const sizeBytes = file.sizeBytes();
  file.write(hashFile(file, sizeBytes), SHA256_BYTES, sizeBytes);
  file.syncNow();
}

/**
 * Checks the hash of a snapshot file and returns the size of the database in it. Texts are
 * etcdutl's. etcd: etcdutl/snapshot/v3_snapshot.go.
 */
export function checkSnapshotFile(file: DiskFile): number {
  const sizeBytes = file.sizeBytes();
  if (!hasHash(sizeBytes)) {
    throw new BboltError('snapshot missing hash but --skip-hash-check=false');
  }
  const expected = new Uint8Array(SHA256_BYTES);
  file.read(expected, sizeBytes - SHA256_BYTES);
  const got = hashFile(file, sizeBytes - SHA256_BYTES);
  if (!equalBytes(expected, got)) {
    throw new BboltError(
      `expected sha256 [${[...expected].join(' ')}], got [${[...got].join(' ')}]`,
    );
  }
  return sizeBytes - SHA256_BYTES;
}
