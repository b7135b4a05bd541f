// The storage port that mvcc, lease, auth, alarm and cluster write their replicated state through.
// server/storage implements it over RocksDB, tests and the simulator over memory. Synchronous on
// purpose: apply must be one uninterrupted step. Bucket names and record layouts are etcd's (bbolt
// buckets), so that a snapshot is a plain copy.

import { STORE_READ_BYTES } from './limits.ts';

/** The buckets beside "key"; etcd: server/storage/schema/bucket.go. */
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

/** One record of the "key" bucket: what happened to one key in one revision. */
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
  /** Where it is. One that has failed ends early, and its owner goes on from there. */
  readonly position: { readonly main: number; readonly sub: number };
  readonly crc: number;
  readonly deletedRecords: number;
  /** Takes over a list of kept revisions, main and sub in turn. All come before the first step. */
  keep(revisions: Float64Array): void;
  step(): 'working' | 'pending' | 'done';
  /** After a step that was 'pending': calls back when another is worth it. */
  whenReady(wake: () => void): void;
  close(): void;
}

/**
 * Staged writes are visible to every read at once and become durable together at `commit`: after a
 * crash the store holds exactly the batches committed before some point, never a part of one. All
 * byte strings handed in must stay unchanged until commit; the ones handed out must not be changed
 * by the caller.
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

  /**
   * Somebody waits for a moment without staged writes: the next turn should commit, whatever there
   * is.
   */
  readonly isCommitAwaited: boolean;

  /**
   * A transaction at revision `main` goes on after what is staged of it, which may be written to
   * spare memory and a long commit. It stays staged for all that is said here: a crash before the
   * next commit takes it back. Nothing but its revisions may be staged.
   */
  writePart(main: number): void;

  /**
   * Makes all staged writes one atomic batch. Not synced to disk: the WAL is (ADR 3).
   */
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
