// The storage port that mvcc, lease, auth, alarm and cluster write their replicated state through.
// server/storage implements it over RocksDB, tests and the simulator over memory. Synchronous on
// purpose: apply must be one uninterrupted step. Bucket names and record layouts are etcd's (bbolt
// buckets), so that a snapshot is a plain copy.

import { STORE_READ_BYTES } from './limits.ts';

/** The buckets other than "key"; etcd: server/storage/schema/bucket.go. */
export const META_BUCKETS = [
  'alarm',
  'auth',
  'authRoles',
  'authUsers',
  'cluster',
  'lease',
  'members',
  'members_removed',
  'meta',
] as const;

export type MetaBucket = (typeof META_BUCKETS)[number];

/** The values of --store-compression. */
export const STORE_COMPRESSIONS = ['auto', 'on', 'off'] as const;

export type StoreCompression = (typeof STORE_COMPRESSIONS)[number];

/** One record of the "key" bucket: the change to one key in one revision. */
export interface RevisionRecord {
  readonly main: number;
  readonly sub: number;
  /** True for a deletion; its value is then a KeyValue holding only the key. */
  readonly tombstone: boolean;
  /** The stored mvccpb.KeyValue, encoded. */
  readonly value: Uint8Array;
}

/**
 * A walk over the records up to `revision`. It hashes those that are kept or are newer than
 * `compactRevision`; a compaction also deletes those that are not kept.
 */
export interface SweepRule {
  readonly revision: number;
  readonly compactRevision: number;
  readonly isCompaction: boolean;
  /** The checksum to continue. */
  readonly crc: number;
}

/** A walk that a backend does by itself, off the event loop. It commits its own deletions. */
export interface Sweep {
  /** The current position. A failed sweep ends early, and the caller continues from here. */
  readonly position: { readonly main: number; readonly sub: number };
  readonly crc: number;
  readonly deletedRecords: number;
  /** Takes ownership of (main, sub) pairs of revisions to keep. Call only before the first step. */
  keep(revisions: Float64Array): void;
  step(): 'working' | 'pending' | 'done';
  /** After a 'pending' step, calls back when the next step can make progress. */
  whenReady(wake: () => void): void;
  close(): void;
}

/**
 * Staged writes are visible to reads immediately and become durable together at `commit`: after a
 * crash the store holds exactly the batches committed before some point, never a partial batch.
 * Byte strings passed in must stay unchanged until commit, and callers must not modify those
 * returned.
 */
export interface Backend {
  /** Adds a record of the "key" bucket. Revisions arrive in ascending order. */
  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void;
  /** Removes a record of the "key" bucket (compaction). */
  deleteRevision(main: number, sub: number, tombstone: boolean): void;
  /** The value of a record that is not a tombstone. */
  getRevision(main: number, sub: number): Uint8Array | undefined;
  /**
   * The values of several records, in the order asked. The list may end early, after one value or
   * more, once it has about `bytesMax`.
   */
  getRevisions(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax?: number,
  ): (Uint8Array | undefined)[];
  /**
   * Records with {fromMain, fromSub} <= revision and main <= toMain, ascending, until there are
   * `limit` of them or their values reach STORE_READ_BYTES. See `isFullScan`.
   */
  scanRevisions(fromMain: number, fromSub: number, toMain: number, limit: number): RevisionRecord[];
  /** 'busy' while writes are staged or other bulk work runs; undefined where it cannot sweep. */
  openSweep?(rule: SweepRule): Sweep | 'busy' | undefined;

  put(bucket: MetaBucket, key: Uint8Array, value: Uint8Array): void;
  delete(bucket: MetaBucket, key: Uint8Array): void;
  get(bucket: MetaBucket, key: Uint8Array): Uint8Array | undefined;
  /** Every pair of a small bucket, ascending by key. */
  entries(bucket: MetaBucket): [key: Uint8Array, value: Uint8Array][];

  /** True if a task is waiting until no writes are staged, so the next turn should commit. */
  readonly isCommitAwaited: boolean;

  /**
   * Allows the staged part of an unfinished transaction at revision `main` to be written, to save
   * memory and avoid a long commit. It still counts as staged: a crash before the next commit rolls
   * it back. Only that transaction's revisions may be staged.
   */
  writePart(main: number): void;

  /** Writes all staged changes as one atomic batch, without fsync: the WAL is fsynced (ADR 3). */
  commit(): void;

  /**
   * Bytes the store takes, garbage not yet reclaimed by defragmentation included (etcd's dbSize).
   */
  sizeBytes(): number;
  /** Bytes of live records (etcd's dbSizeInUse). */
  sizeInUseBytes(): number;
}

/** True when a scan ended at one of its limits, so that more records may follow. */
export function isFullScan(records: readonly RevisionRecord[], limit: number): boolean {
  return records.length >= limit || sizeOfRecords(records) >= STORE_READ_BYTES;
}

export function sizeOfRecords(records: readonly RevisionRecord[]): number {
  let sizeBytes = 0;
  for (const { value } of records) sizeBytes += value.length;
  return sizeBytes;
}
