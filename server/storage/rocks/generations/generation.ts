// One open RocksDB database, with its own directory, two column families (revisions and small
// buckets) and one pending batch. This file opens, writes and reads it. generation-files.ts handles
// its files, compactor.ts its compactions, and borrowers.ts the readers that keep it open.
//
// Why two columns: revisions only ever grow at the end, so their files never overlap and RocksDB
// moves them down its levels without rewriting a byte; one small record overwritten with each batch
// in the same column would spoil that. Measured, 1 M records of 340 bytes: 1.0 bytes written per
// byte put.
//
// The drawback is that a log file is retained until both columns have flushed it. The meta column
// gets only a few bytes per commit, so after a million puts in large commits a restart would still
// replay every log. So the meta column is made to flush whenever the revisions do.

import { promisify } from 'node:util';
import type {
  ColumnChoice,
  Columns,
  External,
  IteratorOptions,
  OpenOptions,
  Rows,
} from '@nxtedition/rocksdb/binding.js';
import native from '@nxtedition/rocksdb/binding.js';
import { assert, must } from '../../../../lib/base/assert.ts';
import { STORE_READ_BYTES } from '../../../../lib/base/limits.ts';
import { FLUSH_BYTES_MAX } from '../../../../lib/base/memory-budget.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { type Revision, RevisionKeyScratch } from '../../../../lib/base/revision-key.ts';
import { hasCode } from '../../../../lib/process/files.ts';
import { DamagedReadError, damageOf, StoreFatalError } from '../errors.ts';
import { META_MEMTABLE_BYTES } from '../limits.ts';
import { BALLAST_KEY } from '../own-keys.ts';
import { type Borrower, Borrowers } from './borrowers.ts';
import { Compactor } from './compactor.ts';
import { GenerationFiles } from './generation-files.ts';
import { RocksState } from './rocks-state.ts';
import { RowStream } from './row-stream.ts';
import { COMPRESSION_OPTIONS, flushOptionsOf, openOptionsOf, stepBytesOn } from './tuning.ts';

/**
 * Forces the meta column to flush: RocksDB gives a memtable a quarter of META_MEMTABLE_BYTES and
 * flushes two.
 */
const BALLAST_BYTES = META_MEMTABLE_BYTES / 4 + 4096;
const BALLAST_COUNT = 2;

/** Preloads at once: they share libuv's threads, four or more, with the syncs of the log. */
const PRELOADS_MAX = 3;

/** A failed read ends the member, so one that may have been a passing error is repeated. */
const READ_TRIES = 3;

export type ColumnName = 'revisions' | 'meta';

interface Tuning {
  readonly flushBytes: number;
  readonly isCompressed: boolean;
}

export class Generation {
  readonly path: string;
  /** Bytes of revisions that RocksDB flushes to one table. */
  flushBytes: number;
  /** The most that one step of a compaction reads, where that can be limited. */
  stepBytes: number;
  /** New tables are compressed; see compression.ts. */
  isCompressed: boolean;
  readonly state: RocksState;
  readonly files: GenerationFiles;
  readonly compactor: Compactor;
  readonly borrowers: Borrowers = new Borrowers();
  /** Set while this is the live generation. */
  onDamage: ((damage: string) => void) | undefined = undefined;
  readonly #db: External;
  readonly #columns: Columns;
  readonly #batch: External;
  /**
   * Only meta needs an option. Revisions use the default column, which is fastest in the binding.
   */
  readonly #metaChoice: ColumnChoice;
  readonly #scanOptions: IteratorOptions;
  /** Bytes of revisions written since the meta column was last made to flush. */
  #revisionBytes: number;
  /** Bytes of revisions put since the last write. */
  #putBytes: number;
  #preloadBytes = 0;
  #preloadCount = 0;
  #wasWritten = false;
  #closing: Promise<void> | undefined;

  private constructor(directory: string, db: External, columns: Columns, tuning: Tuning) {
    this.path = directory;
    this.flushBytes = tuning.flushBytes;
    this.stepBytes = stepBytesOn(directory, tuning.flushBytes);
    this.isCompressed = tuning.isCompressed;
    this.state = new RocksState(
      (name) => (this.#closing === undefined ? native.db_get_property(db, name) : ''),
      tuning.flushBytes < FLUSH_BYTES_MAX,
    );
    this.#db = db;
    this.#columns = columns;
    this.#batch = native.batch_init();
    this.#metaChoice = { column: columns.meta };
    this.#scanOptions = {
      gte: undefined,
      lt: undefined,
      column: columns.default,
      keyEncoding: 'buffer',
      valueEncoding: 'buffer',
      fillCache: false,
      highWaterMarkBytes: STORE_READ_BYTES,
    };
    this.#revisionBytes = 0;
    this.files = new GenerationFiles(this, () => this.#closing !== undefined);
    this.compactor = new Compactor(this, db, columns);
    this.#putBytes = 0;
    this.#closing = undefined;
  }

  /** Opens the database in a directory. Propagates native errors. */
  static open(
    directory: string,
    flushBytes: number,
    isCompressed: boolean = false,
  ): Promise<Generation> {
    return Generation.#open(directory, { flushBytes, isCompressed }, {});
  }

  /** Creates a database in a directory whose parent exists. Propagates native errors. */
  static create(
    directory: string,
    flushBytes: number,
    isCompressed: boolean = false,
  ): Promise<Generation> {
    return Generation.#open(directory, { flushBytes, isCompressed }, { createIfMissing: true });
  }

  /** Whether another process has the database of a directory open. Changes nothing. */
  static async isLocked(directory: string): Promise<boolean> {
    // RocksDB takes the lock first, and only then fails because the database exists.
    const tuning = { flushBytes: FLUSH_BYTES_MAX, isCompressed: false };
    const opening = Generation.#open(directory, tuning, { errorIfExists: true });
    const opened = await opening.catch((error: unknown) => error);
    if (!(opened instanceof Generation)) return hasCode(opened, 'LEVEL_LOCKED');
    await opened.close();
    return false;
  }

  static async #open(
    directory: string,
    { flushBytes, isCompressed: isWanted }: Tuning,
    mode: Pick<OpenOptions, 'createIfMissing' | 'errorIfExists'>,
  ): Promise<Generation> {
    // The preset has its own compression, which needs no memory for a dictionary.
    const isCompressed = isWanted && flushBytes >= FLUSH_BYTES_MAX;
    const options = { ...openOptionsOf(flushBytes, isCompressed), ...mode };
    const db = native.db_init(directory);
    const columns = await promisify(native.db_open)(db, options);
    const opened = new Generation(directory, db, columns, { flushBytes, isCompressed });
    // Tables that a peer has sent may be rewritten before anything is written here.
    if (isCompressed) void opened.compactor.limitSteps();
    return opened;
  }

  /**
   * Attaches by `handle` to a database opened by another thread. That thread must keep it open
   * until this one is done (`lend`); it is not closed here.
   */
  static attach(
    handle: bigint,
    directory: string,
    flushBytes: number = FLUSH_BYTES_MAX,
  ): Generation {
    const db = native.db_init(handle);
    const columns = native.db_open(db, openOptionsOf(flushBytes, false), () => undefined);
    const opened = must(columns, 'the database behind a handle is open');
    const attached = new Generation(directory, db, opened, { flushBytes, isCompressed: false });
    attached.compactor.leaveToOwner();
    return attached;
  }

  /** False with small flushes, which have their own compression. */
  get mayCompress(): boolean {
    return !this.isCompressed && this.flushBytes >= FLUSH_BYTES_MAX;
  }

  /** Compresses the tables that are written from now on. False if the addon cannot. */
  async compress(): Promise<boolean> {
    // That also limits the memory for training a dictionary.
    await this.compactor.limitSteps();
    this.isCompressed = await this.compactor.setOptions(COMPRESSION_OPTIONS);
    return this.isCompressed;
  }

  /** Raises the size of a flush, if the addon can. */
  async enlargeFlushes(flushBytes: number): Promise<boolean> {
    const stepBytes = stepBytesOn(this.path, flushBytes);
    // The limit for the old size must not arrive later.
    await this.compactor.limitSteps();
    if (!(await this.compactor.setOptions(flushOptionsOf(flushBytes, stepBytes)))) return false;
    this.flushBytes = flushBytes;
    this.stepBytes = stepBytes;
    return true;
  }

  /** The handle for `attach`. */
  get handle(): bigint {
    return native.db_get_handle(this.#db);
  }

  /**
   * Keeps the database open for a borrower until that closes; closing the database closes the
   * borrower first.
   */
  lend(borrower: Borrower): void {
    assert(this.#closing === undefined, 'a closed store is not lent');
    this.borrowers.add(borrower);
  }

  /** Receives every read failure from any thread, so that no caller can hide corruption. */
  readonly noteFailure = (error: unknown): void => {
    const damage = damageOf(error);
    if (damage !== undefined) this.onDamage?.(damage);
  };

  putRevision(key: Uint8Array, value: Uint8Array): void {
    this.#putBytes += key.length + value.length;
    native.batch_put(this.#batch, key, value, undefined);
  }

  deleteRevision(key: Uint8Array): void {
    native.batch_del(this.#batch, key, undefined);
  }

  putMeta(key: Uint8Array, value: Uint8Array): void {
    native.batch_put(this.#batch, key, value, this.#metaChoice);
  }

  deleteMeta(key: Uint8Array): void {
    native.batch_del(this.#batch, key, this.#metaChoice);
  }

  /**
   * Writes the batch and starts the next. It survives a process crash, but a power loss only after
   * `sync`.
   */
  write(): void {
    const putBytes = this.#putBytes;
    this.#putBytes = 0;
    this.#writeBatch(this.#batch, putBytes);
    native.batch_clear(this.#batch);
  }

  getMany(keys: readonly Uint8Array[]): (Uint8Array | undefined)[] {
    assert(this.#closing === undefined, 'read of a closed store');
    for (let tries = 1; ; tries++) {
      try {
        // null would mean cut short by a deadline or a size limit, and neither is set.
        return native.db_get_many_sync(this.#db, keys, undefined) as (Uint8Array | undefined)[];
      } catch (cause) {
        if (tries === READ_TRIES) throw this.#readError(cause);
      }
    }
  }

  /** Up to `limit` revisions with from <= key < to, as alternating keys and values. */
  scan(from: Uint8Array, to: Uint8Array | undefined, limit: number): Rows {
    assert(this.#closing === undefined, 'read of a closed store');
    const options = this.#scanOptions;
    options.gte = from;
    options.lt = to;
    return this.#readRows(options, limit);
  }

  /** The key of the newest revision. */
  lastRevisionKey(): Uint8Array | undefined {
    const all = { gte: undefined, lt: undefined };
    return this.#readRows({ ...this.#scanOptions, ...all, reverse: true }, 1).rows[0];
  }

  #readRows(options: IteratorOptions, limit: number): Rows {
    for (let tries = 1; ; tries++) {
      let iterator: External | undefined;
      try {
        iterator = native.iterator_init(this.#db, options);
        return native.iterator_nextv_sync(iterator, limit);
      } catch (cause) {
        if (tries === READ_TRIES) throw this.#readError(cause);
      } finally {
        if (iterator !== undefined) native.iterator_close(iterator);
      }
    }
  }

  /** Warms the page cache by reading `count` rows from a revision on another thread. */
  preload(main: number, sub: number, count: number, blockBytes: number): void {
    // Startup reads without yielding, so it never sees preloads complete. Until then each holds a
    // block or two, using the write buffer's budget, which is still unused.
    const isFull = this.#wasWritten || 2 * this.#preloadBytes >= this.flushBytes;
    if (this.#preloadCount >= PRELOADS_MAX && isFull) return;
    const from = new RevisionKeyScratch().encodeBlock(main, sub);
    const stream = new RowStream(this.#db, this.#columns.default, from, {
      hasValues: false,
      onFailure: this.noteFailure,
    });
    this.lend(stream);
    this.#preloadCount++;
    this.#preloadBytes += blockBytes;
    const end = (): Promise<void> => {
      this.#preloadCount--;
      this.#preloadBytes -= blockBytes;
      return stream.close();
    };
    void stream.next(count).then(end, end);
  }

  /** Streams the rows from the given revision on; see openStream. */
  openRevisions({ main, sub }: Revision): RowStream {
    return this.openStream('revisions', new RevisionKeyScratch().encode(main, sub, false));
  }

  /** Rows of a column from a key on, as they are now, to be read over time. Must be closed. */
  openStream(
    column: ColumnName,
    from: Uint8Array | undefined,
    hasValues: boolean = true,
  ): RowStream {
    assert(this.#closing === undefined, 'read of a closed store');
    const stream = new RowStream(this.#db, this.#column(column), from, {
      hasValues,
      onFailure: this.noteFailure,
    });
    this.lend(stream);
    return stream;
  }

  /**
   * Makes all writes so far survive a power loss. RocksDB syncs its tables itself and every write
   * is already in a log file, so fsyncing the logs suffices and needs no native thread.
   */
  sync(): Promise<void> {
    assert(this.#closing === undefined, 'sync of a closed store');
    return this.borrowers.track(this.files.syncLogs());
  }

  /** Closes the borrowers and the database. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.compactor.stop();
    await this.borrowers.closeReaders();
    await Promise.allSettled([...this.borrowers.calls, this.files.close()]);
    await promisify(native.db_close)(this.#db);
  }

  /** `putBytes`: those of its revisions. The batch stays as it is. */
  #writeBatch(batch: External, putBytes: number): void {
    assert(this.#closing === undefined, 'write to a closed store');
    try {
      native.batch_write(this.#db, batch, undefined);
    } catch (cause) {
      throw new StoreFatalError(`cannot write to ${this.path}: ${messageOf(cause)}`, { cause });
    }
    this.#wasWritten = true;
    this.files.wrote(putBytes);
    this.#revisionBytes += putBytes;
    // About when RocksDB flushes the revisions: the logs then hold two flushes at most.
    if (this.#revisionBytes >= this.flushBytes) this.#flushMeta();
    this.files.tables.wake();
  }

  /** Requests a flush before the memtable is full, if the addon can. */
  async flush(): Promise<void> {
    if (!(await this.compactor.flush())) return;
    this.#revisionBytes = 0;
    this.files.tables.wake();
  }

  #flushMeta(): void {
    this.#revisionBytes = 0;
    void this.compactor.limitSteps();
    if (this.compactor.flushMeta()) return;
    // Without that call, two large records force the flush.
    const ballast = new Uint8Array(BALLAST_BYTES);
    const batch = native.batch_init();
    native.batch_put(batch, BALLAST_KEY, ballast, this.#metaChoice);
    for (let i = 0; i < BALLAST_COUNT; i++) this.#writeBatch(batch, 0);
  }

  #readError(cause: unknown): StoreFatalError {
    this.noteFailure(cause);
    const Failure = damageOf(cause) === undefined ? StoreFatalError : DamagedReadError;
    return new Failure(`cannot read ${this.path}: ${messageOf(cause)}`, { cause });
  }

  #column(column: ColumnName): External {
    return column === 'meta' ? this.#columns.meta : this.#columns.default;
  }
}
