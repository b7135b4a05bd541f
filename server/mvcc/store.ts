// The multi-version store, which keeps the revision, the in-memory index and the backend's
// KeyValues consistent. It is synchronous and deterministic: the same commands produce the same
// revisions and bytes on every member. Long operations are returned as jobs that run in slices.
// etcd: server/storage/mvcc/kvstore.go.

import { assert } from '../../lib/base/assert.ts';
import type { Backend } from '../../lib/base/backend.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import { STORE_READ_BYTES } from '../../lib/base/limits.ts';
import { CompactionJob, HashKvJob, type JobHost, type WalkEngines } from './background-jobs.ts';
import { fitCheckpoint, type IndexCheckpoint } from './checkpoint-reader.ts';
import { IndexBuilder } from './index-builder.ts';
import { type CheckpointHost, CheckpointJob, type LeaseOf } from './index-checkpoint.ts';
import { KeyIndex } from './key-index.ts';
import { CompactionHashes, type KeyValueHash } from './kv-hasher.ts';
import { MvccStats } from './mvcc-stats.ts';
import {
  FINISHED_COMPACT_KEY,
  type LeaseFound,
  type Restored,
  RestoreJob,
  readCompactMark,
  readCompactMarks,
  SCHEDULED_COMPACT_KEY,
} from './restore-job.ts';
import { RevisionColumns } from './revision-columns.ts';
import { type RevisionPin, RevisionPins } from './revision-pins.ts';
import { SelectCursor, type SelectOptions, type SelectSource } from './select-cursor.ts';
import { encodeMainRevision } from './stored-revision.ts';
import { ValueCache } from './value-cache.ts';
import type { WatchSource } from './watch/event-batch.ts';
import { WatchHub, type WatchOptions } from './watch/watch-hub.ts';
import { type TxnChanges, type WriteTarget, WriteTxn } from './write-txn.ts';

/**
 * Records per checkpoint slice: 0.3 ms, or 0.9 ms with keys scattered in memory, or 4 ms with a
 * lease lookup for each.
 */
const CHECKPOINT_SLICE_RECORDS = 1500;

/**
 * Default budget of the value cache, half for written values and half for read values. Each half
 * holds fifty thousand small values.
 */
const VALUE_CACHE_BYTES = 32 << 20;

export interface MvccOptions extends WatchOptions {
  /** Bytes of KeyValues kept in memory for reads; 0 for none. */
  readonly valueCacheBytes?: number | undefined;
  /** Memory for values that one request loads at once (default: no limit). */
  readonly loadedBytesMax?: number;
  /** A larger response is read from the store while it is sent (default: none is). */
  readonly streamedBytesMin?: number;
  /** By default, jobs walk record by record. */
  readonly engines?: WalkEngines;
}

export class MvccStore implements SelectSource, WriteTarget, JobHost, WatchSource, CheckpointHost {
  readonly stats: MvccStats = new MvccStats();
  readonly cache: ValueCache;
  readonly watchHub: WatchHub;
  readonly pins: RevisionPins = new RevisionPins();
  readonly loadedBytesMax: number;
  readonly streamedBytesMin: number;
  readonly engines: WalkEngines;
  #backend: Backend;
  #index: KeyIndex = new KeyIndex();
  /** An empty store is at revision 1, and the first write gets 2. */
  #revision = 1;
  #compactRevision = -1;
  #epoch = 0;
  #ready = false;
  #isPaused = false;
  readonly #txn: WriteTxn;
  readonly #columns: RevisionColumns = new RevisionColumns();
  readonly #cursor: SelectCursor;
  readonly #hashes: CompactionHashes = new CompactionHashes();
  /** Compactions not finished, oldest first. */
  #compactions: CompactionJob[] = [];
  #hashJobs = 0;
  // Reusable lists for a batched backend read.
  readonly #missingMains: number[] = [];
  readonly #missingSubs: number[] = [];

  /** The store cannot be used before a restore has run. */
  constructor(backend: Backend, options: MvccOptions = {}) {
    this.cache = new ValueCache(options.valueCacheBytes ?? VALUE_CACHE_BYTES);
    this.engines = options.engines ?? { compaction: 'records', hash: 'records' };
    this.loadedBytesMax = options.loadedBytesMax ?? Infinity;
    this.streamedBytesMin = options.streamedBytesMin ?? Infinity;
    this.#backend = backend;
    this.#txn = new WriteTxn(this);
    this.#cursor = new SelectCursor(this, this.#columns);
    this.watchHub = new WatchHub(this, options);
  }

  get backend(): Backend {
    return this.#backend;
  }

  get index(): KeyIndex {
    return this.#index;
  }

  /** The revision of the last transaction that changed something. */
  get revision(): number {
    return this.#revision;
  }

  /** Reads below this revision are refused; -1 when the store was never compacted. */
  get compactRevision(): number {
    return this.#compactRevision;
  }

  /** Whether a read that has begun can go on: the revision is not compacted, or is pinned. */
  isKept(revision: number): boolean {
    return revision >= this.#compactRevision || revision >= this.pins.oldest;
  }

  /** Keeps what can still be read of `revision` and all later ones, until the pin is released. */
  pin(revision: number): RevisionPin {
    if (this.isKept(revision)) return this.pins.add(revision);
    return this.pins.add(Math.min(this.#compactRevision, this.pins.oldest));
  }

  get visibleRevision(): number {
    return this.#isPaused ? this.#revision : this.headRevision;
  }

  get headRevision(): number {
    return this.#txn.isOpen && this.#txn.count > 0 ? this.#revision + 1 : this.#revision;
  }

  get epoch(): number {
    return this.#epoch;
  }

  /** False from the start of a restore to its end. */
  get isReady(): boolean {
    return this.#ready;
  }

  /**
   * Starts rebuilding the store from its backend or that of a received snapshot. `onLease` is
   * called for every live key with a lease. A usable index checkpoint, or a builder already fed
   * this backend's records, avoids rereading them. Watchers are kept and catch up afterwards.
   */
  restore(
    onLease?: LeaseFound,
    backend?: Backend,
    known?: IndexCheckpoint | IndexBuilder,
  ): RestoreJob {
    assert(!this.#txn.isOpen, 'no restore inside a transaction');
    this.#ready = false;
    this.#epoch++;
    this.pins.revoke();
    this.#backend = backend ?? this.#backend;
    // Keep the old revisions until the restore ends, so that a watcher created meanwhile starts
    // after them.
    this.#compactions[0]?.sweepRun?.close();
    this.#compactions = [];
    this.#hashJobs = 0;
    this.#hashes.clear();
    this.cache.clear();
    const epoch = this.#epoch;
    const marks = readCompactMarks(this.#backend);
    const job = new RestoreJob(
      this.#backend,
      known instanceof IndexBuilder
        ? known
        : new IndexBuilder(known && fitCheckpoint(known, this.#backend, marks)),
      (restored) => {
        assert(epoch === this.#epoch, 'one restore at a time');
        this.#finishRestore(restored);
      },
      onLease,
    );
    this.#index = job.index;
    return job;
  }

  /**
   * Starts an index checkpoint; returns undefined during a restore. All writes up to its end must
   * be durable before it is used. `leaseOf` is called only between transactions.
   */
  beginCheckpoint(
    leaseOf: LeaseOf,
    sliceRecords: number = CHECKPOINT_SLICE_RECORDS,
  ): CheckpointJob | undefined {
    return this.#ready ? new CheckpointJob(this, leaseOf, sliceRecords) : undefined;
  }

  /** Opens the one write transaction. */
  beginWrite(): WriteTxn {
    assert(this.#ready, 'the store is restored before it is written');
    this.#txn.begin(this.#revision + 1);
    return this.#txn;
  }

  /**
   * Finds the rows of a range in one go; see SelectCursor.start for the arguments and errors.
   * Inside an open transaction it sees the transaction's own writes.
   */
  select(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    options: SelectOptions,
    out: RevisionColumns,
  ): void {
    assert(this.#ready, 'the store is restored before it is read');
    this.stats.ranges++;
    this.#cursor.start(key, rangeEnd, options, out);
    this.#cursor.step(Number.POSITIVE_INFINITY);
  }

  /** The same for a range that may be big: step the cursor until it is done. */
  beginSelect(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    options: SelectOptions,
    out: RevisionColumns,
  ): SelectCursor {
    assert(this.#ready, 'the store is restored before it is read');
    this.stats.ranges++;
    const cursor = new SelectCursor(this, out);
    cursor.start(key, rangeEnd, options, out);
    return cursor;
  }

  /**
   * Appends the encoded KeyValues of rows [from, to) of a select. Throws compacted when a row is
   * gone because the store was compacted since; otherwise a missing record is a broken store.
   */
  load(columns: RevisionColumns, from: number, to: number, into: Uint8Array[]): void {
    for (let next = from; next < to;) next = this.loadSome(columns, next, to, into);
  }

  /** The same, but it ends after about STORE_READ_BYTES. Returns the first row that is left. */
  loadSome(columns: RevisionColumns, from: number, to: number, into: Uint8Array[]): number {
    const first = into.length;
    const { main, sub } = columns;
    const mains = this.#missingMains;
    const subs = this.#missingSubs;
    // A read that fails leaves its revisions behind. Setting a length is slow, even to the same.
    if (mains.length > 0) {
      mains.length = 0;
      subs.length = 0;
    }
    for (let i = from; i < to; i++) {
      const cached = this.cache.get(main[i] as number, sub[i] as number);
      into[into.length] = cached ?? NOT_LOADED;
      if (cached !== undefined) continue;
      mains.push(main[i] as number);
      subs.push(sub[i] as number);
    }
    this.stats.cacheHits += to - from - mains.length;
    if (mains.length > 0) this.#loadMissing(columns, into, first);
    return from + into.length - first;
  }

  /** The size of row `i`'s KeyValue, or 0 if it must be read to know. */
  knownSize({ row, main, sub }: RevisionColumns, i: number): number {
    return this.#index.sizeOf(row[i] as number, main[i] as number, sub[i] as number);
  }

  noteSize({ row, main, sub }: RevisionColumns, i: number, sizeBytes: number): void {
    this.#index.noteSize(row[i] as number, main[i] as number, sub[i] as number, sizeBytes);
  }

  /** The KeyValue of a key as it is now, own writes of an open transaction included. */
  current(key: Uint8Array): Uint8Array | undefined {
    const row = this.#index.find(key);
    return row === 0 ? undefined : this.valueAt(row, this.visibleRevision);
  }

  /**
   * The KeyValue an index row had at a revision, undefined when its key did not exist then. Only
   * watchers read a value that `isReplaced`, so it is cached as cheaply as a written one.
   */
  valueAt(row: number, revision: number, isReplaced = false): Uint8Array | undefined {
    const index = this.#index;
    if (!index.at(row, revision)) return undefined;
    const { main, sub } = index;
    const cached = this.cache.get(main, sub);
    if (cached !== undefined) {
      this.stats.cacheHits++;
      return cached;
    }
    this.stats.cacheMisses++;
    const value = this.#backend.getRevision(main, sub);
    if (value === undefined) throw this.#missing(main, sub, revision);
    if (isReplaced) this.cache.addWritten(main, sub, value);
    else this.cache.addRead(main, sub, value);
    return value;
  }

  loadCurrent(key: Uint8Array, rangeEnd: Uint8Array, into: Uint8Array[]): void {
    this.#cursor.start(key, rangeEnd, ALL_ROWS, this.#columns);
    this.#cursor.step(Number.POSITIVE_INFINITY);
    this.load(this.#columns, 0, this.#columns.count, into);
  }

  /** The key of a selected row, valid until the store changes; not to be kept. */
  keyView(row: number): Uint8Array {
    return this.#index.keyView(row);
  }

  /**
   * Rejects reads below `revision` from now on and returns the job that deletes obsolete records.
   * Throws compacted or futureRev if the revision is out of range.
   */
  scheduleCompaction(revision: number): CompactionJob {
    assert(this.#ready, 'the store is restored before it is compacted');
    if (revision <= this.#compactRevision) throw new EtcdError('compacted');
    if (revision > this.#revision) throw new EtcdError('futureRev');
    return this.#compactTo(revision);
  }

  /**
   * Skips to `revision`, and compacts everything before it. As with etcd's --bump-revision, a
   * record of the empty key holds the place. It must be above all records, but may be below a
   * revision that only the compaction marks of a restore have set.
   */
  raiseTo(revision: number): CompactionJob {
    assert(this.#ready, 'the store is restored before it is raised');
    if (revision <= this.#compactRevision) {
      assert(this.#compactions.length === 0, 'no compaction runs above the raised revision');
      this.#compactRevision = -1;
      this.#backend.delete('meta', SCHEDULED_COMPACT_KEY);
      this.#backend.delete('meta', FINISHED_COMPACT_KEY);
    }
    this.#txn.begin(revision);
    this.#txn.put(EMPTY_BYTES, EMPTY_BYTES, 0n);
    this.#txn.end();
    return this.#compactTo(revision);
  }

  /** The oldest unfinished compaction, which the node steps. It survives a restart. */
  get pendingCompaction(): CompactionJob | undefined {
    return this.#compactions[0];
  }

  /**
   * Whether a pending compaction will produce the digest of `revision`. A digest computed meanwhile
   * would differ, because only the compaction hashes the records it deletes.
   */
  isHashPending(revision: number): boolean {
    return this.#compactions.some((job) => job.revision === revision && job.hashIsComplete);
  }

  /**
   * Starts the digest of all records up to `revision`, 0 for the current one. A digest remembered
   * from a compaction is there at once. Throws compacted or futureRev.
   */
  hashKv(revision: number): HashKvJob {
    assert(this.#ready, 'the store is restored before it is hashed');
    const known = this.#hashes.find(revision);
    if (known !== undefined) return new HashKvJob(this, revision, known.compactRevision, known);
    if (revision > 0 && revision < this.#compactRevision) throw new EtcdError('compacted');
    if (revision > this.#revision) throw new EtcdError('futureRev');
    this.#hashJobs++;
    const upTo = revision > 0 ? revision : this.#revision;
    return new HashKvJob(this, upTo, this.#compactRevision, undefined);
  }

  /** The digests of the last compactions, ascending by revision. */
  compactionHashes(): readonly KeyValueHash[] {
    return this.#hashes.list();
  }

  endWrite(changes: TxnChanges): void {
    this.#revision = changes.main;
    this.watchHub.notify(changes);
  }

  passChanges(changes: TxnChanges): void {
    this.watchHub.collect(changes);
    this.#backend.writePart(changes.main);
  }

  endLongWrite(main: number): void {
    this.#revision = main;
    this.watchHub.notifyCollected(main);
  }

  /** Allows reads between the steps of a transaction. Its changes stay invisible until it ends. */
  pauseWrite(): void {
    this.#isPaused = true;
  }

  resumeWrite(): void {
    this.#isPaused = false;
  }

  /**
   * True while a paused transaction has changes, so the index's counts differ from the readers'
   * view.
   */
  get isAhead(): boolean {
    return this.#isPaused && this.headRevision > this.#revision;
  }

  mayCompact(job: CompactionJob): boolean {
    if (this.pins.oldest < job.revision) return false;
    // During a transaction, the compaction's commit would include part of it.
    return this.#compactions[0] === job && this.#hashJobs === 0 && !this.#txn.isOpen;
  }

  finishCompaction(job: CompactionJob, hash: KeyValueHash, deletedRecords: number): void {
    assert(this.#compactions[0] === job, 'compactions finish in order');
    this.#compactions.shift();
    FAILPOINTS.compactBeforeSetFinishedCompact.hit();
    this.#backend.put('meta', FINISHED_COMPACT_KEY, encodeMainRevision(job.revision));
    FAILPOINTS.compactAfterSetFinishedCompact.hit();
    this.stats.compactedRecords += deletedRecords;
    if (job.hashIsComplete) this.#hashes.add(hash);
  }

  finishHash(_job: HashKvJob): void {
    this.#hashJobs--;
  }

  #finishRestore(restored: Restored): void {
    const seenRevision = Math.min(this.#revision, restored.revision);
    this.#revision = restored.revision;
    this.#compactRevision = restored.finishedCompact;
    this.#ready = true;
    if (restored.scheduledCompact > 0) this.#compactTo(restored.scheduledCompact);
    this.watchHub.afterRestore(seenRevision);
  }

  #compactTo(revision: number): CompactionJob {
    // Only a compaction resumed after a restart is missing records that it must hash. etcd: the
    // same happens to one requested before the previous one finished, so its digest differs from
    // those of faster members.
    const scheduled = readCompactMark(this.#backend, SCHEDULED_COMPACT_KEY);
    const finished = readCompactMark(this.#backend, FINISHED_COMPACT_KEY);
    const complete = this.#compactions.length > 0 || scheduled === finished;
    const job = new CompactionJob(this, revision, this.#compactRevision, complete);
    this.#compactions.push(job);
    this.#compactRevision = revision;
    this.#backend.put('meta', SCHEDULED_COMPACT_KEY, encodeMainRevision(revision));
    return job;
  }

  /**
   * Reads the missing revisions into the gaps of `into` from `first` on, and truncates `into` at
   * the first unfilled gap.
   */
  #loadMissing(
    { readRevision, isReadOnce }: RevisionColumns,
    into: Uint8Array[],
    first: number,
  ): void {
    const mains = this.#missingMains;
    const subs = this.#missingSubs;
    const values = this.#backend.getRevisions(mains, subs, STORE_READ_BYTES);
    this.stats.cacheMisses += values.length;
    let gap = first;
    for (let i = 0; i < values.length; i++) {
      const main = mains[i] as number;
      const sub = subs[i] as number;
      const value = values[i];
      if (value === undefined) throw this.#missing(main, sub, readRevision);
      while (into[gap] !== NOT_LOADED) gap++;
      into[gap] = value;
      if (!isReadOnce) this.cache.addRead(main, sub, value);
    }
    if (values.length < mains.length) into.length = into.indexOf(NOT_LOADED, gap);
  }

  #missing(main: number, sub: number, readRevision: number): EtcdError {
    const compacted = readRevision < this.#compactRevision;
    assert(compacted, `record {${main}, ${sub}} is missing, compacted at ${this.#compactRevision}`);
    return new EtcdError('compacted');
  }
}

/** Marks a gap in a list of values; compared by identity. */
const NOT_LOADED: Uint8Array = new Uint8Array(0);

const ALL_ROWS: SelectOptions = { revision: 0, limit: 0, countOnly: false, withTotal: false };
