// The two long scans over all records: compaction and HashKV. Both run in slices scheduled by the
// node. Writes between slices are safe because neither reads past its own revision. A compaction
// waits for running hashes, since it deletes records that they read. etcd:
// server/storage/mvcc/kvstore_compaction.go, hash.go.

import type { Backend, RevisionRecord } from '../../lib/base/backend.ts';
import { isFullScan } from '../../lib/base/backend.ts';
import type { KeyIndex } from './key-index.ts';
import { KeyValueReader, storedKey } from './key-value.ts';
import { type KeyValueHash, KeyValueHasher } from './kv-hasher.ts';
import { SweepRun } from './sweep-run.ts';

/**
 * Index rows visited for each record a slice may handle: a thousand records' slice then stays below
 * 10 ms.
 */
const ROWS_PER_RECORD = 4;

/** The store interface that jobs use. */
export interface JobHost {
  readonly backend: Backend;
  readonly index: KeyIndex;
  readonly engines: WalkEngines;
  /** Changes when the store is replaced, which invalidates existing jobs. */
  readonly epoch: number;
  /** True when this compaction is the oldest one unfinished, and no hash or pin delays it. */
  mayCompact(job: CompactionJob): boolean;
  finishCompaction(job: CompactionJob, hash: KeyValueHash, deletedRecords: number): void;
  finishHash(job: HashKvJob): void;
}

/** Scans rows until one retains a record, because etcd treats an empty keep set specially. */
class KeepProbe {
  readonly #index: KeyIndex;
  readonly #revision: number;
  readonly #tombstoneAt: boolean;
  #row = 1;
  isEmpty = true;

  constructor(index: KeyIndex, revision: number, tombstoneAt: boolean) {
    this.#index = index;
    this.#revision = revision;
    this.#tombstoneAt = tombstoneAt;
  }

  /** True when the answer is known. */
  step(rows: number): boolean {
    const end = Math.min(this.#index.endId, this.#row + rows);
    for (; this.#row < end; this.#row++) {
      if (!this.#index.isUsed(this.#row)) continue;
      if (this.#index.keepsAny(this.#row, this.#revision, this.#tombstoneAt)) {
        this.isEmpty = false;
        return true;
      }
    }
    return this.#row >= this.#index.endId;
  }
}

/**
 * How a job visits records: one by one on the event loop, or in an asynchronous sweep of whole
 * blocks.
 */
export type WalkEngine = 'records' | 'sweep';

export type WalkEngines = Readonly<Record<'compaction' | 'hash', WalkEngine>>;

/** A scan over the records. A sweep may handle the first part, and usually handles all of it. */
export abstract class RecordWalk {
  readonly engine: WalkEngine;
  sweepRun: SweepRun | undefined = undefined;
  protected main = 0;
  protected sub = 0;
  protected deletedRecords = 0;

  constructor(backend: Backend, wanted: WalkEngine) {
    this.engine = backend.openSweep === undefined ? 'records' : wanted;
  }

  /**
   * Must not be used with an empty keep set; only the record-by-record scan implements that case.
   */
  protected beginSweep(host: JobHost, hasher: KeyValueHasher, isCompaction: boolean): void {
    if (this.engine !== 'sweep') return;
    const { hash: crc, revision, compactRevision } = hasher.result();
    this.sweepRun = new SweepRun(host, { revision, compactRevision, isCompaction, crc });
  }

  /** False when there is no sweep to advance. */
  protected stepSweep(hasher: KeyValueHasher | undefined): boolean {
    const run = this.sweepRun;
    if (run === undefined || !run.step()) return run !== undefined;
    this.sweepRun = undefined;
    if (run.sweep === undefined) return false;
    ({ main: this.main, sub: this.sub } = run.sweep.position);
    this.deletedRecords = run.sweep.deletedRecords;
    hasher?.resume(run.sweep.crc);
    return true;
  }
}

type CompactionPhase = 'probe' | 'records' | 'rows' | 'done';

/** One compaction. Restoring the store invalidates it and marks it done. */
export class CompactionJob extends RecordWalk {
  readonly revision: number;
  readonly previousRevision: number;
  /**
   * False if some of its records were deleted before a restart, which makes its hash incomparable.
   */
  readonly hashIsComplete: boolean;
  readonly #host: JobHost;
  readonly #epoch: number;
  readonly #probe: KeepProbe;
  readonly #reader: KeyValueReader = new KeyValueReader();
  #hasher: KeyValueHasher | undefined = undefined;
  #phase: CompactionPhase = 'probe';
  #row = 1;

  constructor(host: JobHost, revision: number, previousRevision: number, hashIsComplete: boolean) {
    super(host.backend, host.engines.compaction);
    this.revision = revision;
    this.previousRevision = previousRevision;
    this.hashIsComplete = hashIsComplete;
    this.#host = host;
    this.#epoch = host.epoch;
    this.#probe = new KeepProbe(host.index, revision, true);
  }

  /** From 0 to 1, by revisions since the last compaction. Few older ones are left. */
  get donePart(): number {
    const from = Math.max(this.previousRevision, 0);
    const main = this.sweepRun?.sweep?.position.main ?? this.main;
    return Math.max(main - from, 0) / (this.revision - from);
  }

  /** Its next step works on the key index, not on the records of the store. */
  get isInIndex(): boolean {
    return this.#phase === 'rows';
  }

  get done(): boolean {
    return this.#phase === 'done' || this.#host.epoch !== this.#epoch;
  }

  /**
   * Handles up to `records` records. Returns `batch` at that limit, or `waiting` if another job
   * must finish first.
   */
  step(records: number): 'working' | 'batch' | 'waiting' | 'done' {
    if (this.done) return 'done';
    if (!this.#host.mayCompact(this)) return 'waiting';
    if (this.#phase === 'probe') {
      if (this.#probe.step(records * ROWS_PER_RECORD)) this.#startRecords();
    } else if (this.#phase === 'records') {
      if (this.stepSweep(this.#hasher)) return 'working';
      this.#stepRecords(records);
      if (this.#phase === 'records') return 'batch';
    } else {
      this.#stepRows(records * ROWS_PER_RECORD);
    }
    return this.done ? 'done' : 'working';
  }

  #startRecords(): void {
    this.#hasher = new KeyValueHasher(this.previousRevision, this.revision, this.#probe.isEmpty);
    this.#phase = 'records';
    if (!this.#probe.isEmpty) this.beginSweep(this.#host, this.#hasher, true);
  }

  #stepRecords(limit: number): void {
    const { backend, index } = this.#host;
    const records = backend.scanRevisions(this.main, this.sub, this.revision, limit);
    for (let i = 0; i < records.length; i++) {
      const record = records[i] as RevisionRecord;
      const row = index.find(storedKey(record.value, this.#reader));
      const kept = row !== 0 && index.isKept(row, record.main, record.sub, this.revision, true);
      this.#hasher?.add(record, kept);
      if (!kept) {
        backend.deleteRevision(record.main, record.sub, record.tombstone);
        this.deletedRecords++;
      }
      this.main = record.main;
      this.sub = record.sub + 1;
    }
    if (!isFullScan(records, limit)) this.#phase = 'rows';
  }

  #stepRows(rows: number): void {
    const index = this.#host.index;
    const end = Math.min(index.endId, this.#row + rows);
    for (; this.#row < end; this.#row++) {
      if (index.isUsed(this.#row)) index.compactRow(this.#row, this.revision);
    }
    if (this.#row < index.endId || this.#hasher === undefined) return;
    this.#phase = 'done';
    this.#host.finishCompaction(this, this.#hasher.result(), this.deletedRecords);
  }
}

/** One HashKV. It blocks compactions until the caller steps it to the end or cancels it. */
export class HashKvJob extends RecordWalk {
  readonly #host: JobHost;
  readonly #epoch: number;
  readonly #revision: number;
  readonly #compactRevision: number;
  readonly #probe: KeepProbe;
  readonly #reader: KeyValueReader = new KeyValueReader();
  #hasher: KeyValueHasher | undefined = undefined;
  #result: KeyValueHash | undefined;
  #canceled = false;

  constructor(
    host: JobHost,
    revision: number,
    compactRevision: number,
    known: KeyValueHash | undefined,
  ) {
    super(host.backend, host.engines.hash);
    this.#host = host;
    this.#epoch = host.epoch;
    this.#revision = revision;
    this.#compactRevision = compactRevision;
    this.#probe = new KeepProbe(host.index, revision, false);
    this.#result = known;
  }

  /**
   * The digest; undefined while it is being computed, or when the job was canceled or the store
   * replaced.
   */
  get result(): KeyValueHash | undefined {
    return this.#result;
  }

  /** True once finished, canceled or invalidated. */
  get done(): boolean {
    return this.#result !== undefined || this.#canceled || this.#host.epoch !== this.#epoch;
  }

  /** Handles up to `records` records; true when done. */
  step(records: number): boolean {
    if (this.done) return true;
    if (this.#hasher === undefined) {
      if (this.#probe.step(records * ROWS_PER_RECORD)) {
        const { isEmpty } = this.#probe;
        this.#hasher = new KeyValueHasher(this.#compactRevision, this.#revision, isEmpty);
        if (!isEmpty) this.beginSweep(this.#host, this.#hasher, false);
      }
      return false;
    }
    if (!this.stepSweep(this.#hasher)) this.#stepRecords(this.#hasher, records);
    return this.done;
  }

  /** Cancels the job, which unblocks compactions. */
  cancel(): void {
    this.sweepRun?.close();
    if (this.done) return;
    this.#canceled = true;
    this.#host.finishHash(this);
  }

  #stepRecords(hasher: KeyValueHasher, limit: number): void {
    const { backend, index } = this.#host;
    const records = backend.scanRevisions(this.main, this.sub, this.#revision, limit);
    for (let i = 0; i < records.length; i++) {
      const record = records[i] as RevisionRecord;
      if (record.main > this.#compactRevision) hasher.add(record, true);
      else if (this.#outlivesCompaction(record, index))
        hasher.add(record, this.#isKept(record, index));
      this.main = record.main;
      this.sub = record.sub + 1;
    }
    if (!isFullScan(records, limit)) {
      this.#result = hasher.result();
      this.#host.finishHash(this);
    }
  }

  /**
   * False for a record that a scheduled compaction has yet to delete. This matters only when the
   * keep set is empty. etcd: hashes such records, so its digest depends on the compaction's
   * progress.
   */
  #outlivesCompaction({ main, sub, value }: RevisionRecord, index: KeyIndex): boolean {
    if (!this.#probe.isEmpty) return true;
    const row = index.find(storedKey(value, this.#reader));
    return row !== 0 && index.isKept(row, main, sub, this.#compactRevision, true);
  }

  #isKept({ main, sub, value }: RevisionRecord, index: KeyIndex): boolean {
    const row = index.find(storedKey(value, this.#reader));
    return row !== 0 && index.isKept(row, main, sub, this.#revision, false);
  }
}
