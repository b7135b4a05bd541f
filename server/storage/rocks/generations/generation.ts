// One open RocksDB database, with its own directory, two column families (revisions and small
// buckets) and one pending batch. Replacement, staged reads and size accounting are handled
// elsewhere.
//
// Why two columns: revisions only ever grow at the end, so their files never overlap and RocksDB
// moves them down its levels without rewriting a byte; one small record overwritten with each batch
// in the same column would spoil that. Measured, 1 M records of 340 bytes: 1.0 bytes written per
// byte put.
//
// The drawback is that a log file is retained until both columns have flushed it. The meta column
// gets only a few bytes per commit, so after a million puts in large commits a restart would still
// replay every log. The binding cannot flush a column, so two large records force the flush.

import { readdirSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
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
import { syncFile } from '../../../../lib/process/durable-files.ts';
import {
  codeOf,
  DamagedReadError,
  damageOf,
  GenerationBuildError,
  StoreFatalError,
} from '../errors.ts';
import {
  BALLAST_BYTES,
  BALLAST_COUNT,
  PRELOADS_MAX,
  READ_TRIES,
  RELEASE_LOOK_BYTES,
} from '../limits.ts';
import { SyncedLogsFile } from '../opening/synced-logs.ts';
import { BALLAST_KEY } from '../records/meta-buckets.ts';
import { RowStream } from '../records/row-stream.ts';
import { LogWriteback } from '../writeback/log-writeback.ts';
import { SpaceRelease } from '../writeback/space-release.ts';
import { TableWriteback } from '../writeback/table-writeback.ts';
import type { Echo } from './echo.ts';
import { canCompact, compactRange, setOptions } from './native-compaction.ts';
import { RocksState } from './rocks-state.ts';
import { openOptionsOf, stepBytesOn, stepOptionsOf } from './tuning.ts';

export type ColumnName = 'revisions' | 'meta';

/** A long-running reader of the database. */
export interface Borrower {
  readonly whenClosed: Promise<void>;
  close(): Promise<void>;
}

interface Tuning {
  readonly flushBytes: number;
  readonly isCompressed: boolean;
}

export class Generation {
  readonly path: string;
  /** Bytes of revisions that RocksDB flushes to one table. */
  readonly flushBytes: number;
  /** The most that one step of a compaction reads, where that can be limited. */
  readonly stepBytes: number;
  /** New tables are compressed; see compression.ts. */
  readonly isCompressed: boolean;
  readonly state: RocksState;
  /** Set while this is the live generation. */
  onDamage: ((damage: string) => void) | undefined = undefined;
  /** Gets every batch, and is synced with this one. */
  echo: Echo | undefined = undefined;
  readonly #db: External;
  readonly #columns: Columns;
  #batch: External;
  /**
   * Only meta needs an option. Revisions use the default column, which is fastest in the binding.
   */
  readonly #metaChoice: ColumnChoice;
  readonly #scanOptions: IteratorOptions;
  /** Bytes of revisions written since the meta column was last made to flush. */
  #revisionBytes: number;
  readonly #borrowers: Set<Borrower>;
  /** Syncs and other calls on the thread pool, which need the database open. */
  readonly #calls: Set<Promise<void>>;
  readonly #ended: AbortController = new AbortController();
  /** Undefined until the steps of compactions are first limited. */
  #limiting: Promise<void> | undefined = undefined;
  readonly #syncedLogs: SyncedLogsFile;
  readonly #writeback: TableWriteback;
  readonly #logWriteback: LogWriteback;
  /** Created after the first large write. */
  #space: SpaceRelease | undefined = undefined;
  #bytesSinceLook = 0;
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
      tuning.flushBytes,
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
    this.#borrowers = new Set();
    this.#calls = new Set();
    this.#syncedLogs = new SyncedLogsFile(directory);
    this.#writeback = new TableWriteback(
      directory,
      () => this.state.isFlushing() || this.state.isCompacting(),
    );
    this.#logWriteback = new LogWriteback(directory);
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
    if (!(opened instanceof Generation)) return codeOf(opened) === 'LEVEL_LOCKED';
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
    const columns = await new Promise<Columns>((resolve, reject) => {
      native.db_open(db, options, (error, opened) => {
        if (error === null) resolve(opened);
        else reject(error);
      });
    });
    const opened = new Generation(directory, db, columns, { flushBytes, isCompressed });
    // Tables that a peer has sent may be rewritten before anything is written here.
    if (isCompressed) void opened.#limitSteps();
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
    // Only the thread that owns the database limits its compaction steps.
    attached.#limiting = Promise.resolve();
    return attached;
  }

  /** Compression would take effect in a successor. */
  get mayCompress(): boolean {
    return !this.isCompressed && this.flushBytes >= FLUSH_BYTES_MAX;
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
    this.#borrowers.add(borrower);
    void borrower.whenClosed.then(() => this.#borrowers.delete(borrower));
  }

  /** Receives every read failure from any thread, so that no caller can hide corruption. */
  readonly noteFailure = (error: unknown): void => {
    const damage = damageOf(error);
    if (damage !== undefined) this.onDamage?.(damage);
  };

  get borrowerCount(): number {
    return this.#borrowers.size;
  }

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
    this.writeBatch(this.#batch, putBytes);
    if (this.echo?.take(this.#batch, putBytes) === true) this.#batch = native.batch_init();
    else native.batch_clear(this.#batch);
  }

  /** Ends the echo, and gives the clone what is staged. */
  handOver(clone: Generation): void {
    this.echo = undefined;
    [clone.#batch, this.#batch] = [this.#batch, clone.#batch];
  }

  /** See compactRange, which must be available. */
  async compact(signal: AbortSignal): Promise<void> {
    await this.#limitSteps();
    const either = AbortSignal.any([signal, this.#ended.signal]);
    either.throwIfAborted();
    // `state` answers nothing once the store is closing, which waits for this call.
    const isIdle = (): boolean =>
      ['flushes', 'compactions'].every(
        (jobs) => native.db_get_property(this.#db, `rocksdb.num-running-${jobs}`) === '0',
      );
    await this.#track(compactRange(this.#db, this.#columns, either, isIdle)).catch(
      (error: unknown) => {
        this.noteFailure(error);
        throw error;
      },
    );
  }

  /** Frees the space of files that RocksDB has deleted, without waiting for the next poll. */
  async releaseSpace(): Promise<void> {
    await this.#space?.look();
  }

  #limitSteps(): Promise<void> {
    if (this.#closing !== undefined || !canCompact()) return Promise.resolve();
    // The call fails if the options cannot be saved, but RocksDB applies them anyway.
    this.#limiting ??= this.#track(
      setOptions(this.#db, this.#columns, stepOptionsOf(this.flushBytes, this.stepBytes)),
    ).catch(() => undefined);
    return this.#limiting;
  }

  #track(call: Promise<void>): Promise<void> {
    const tracked = call.finally(() => this.#calls.delete(tracked));
    this.#calls.add(tracked);
    return tracked;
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

  /** Up to `limit` rows of a column with from <= key < to, as alternating keys and values. */
  scan(
    column: ColumnName,
    from: Uint8Array | undefined,
    to: Uint8Array | undefined,
    limit: number,
  ): Rows {
    assert(this.#closing === undefined, 'read of a closed store');
    const options = this.#scanOptions;
    options.gte = from;
    options.lt = to;
    options.column = this.#column(column);
    return this.#readRows(options, limit);
  }

  /** The key of the newest revision. */
  lastRevisionKey(): Uint8Array | undefined {
    const all = { gte: undefined, lt: undefined, column: this.#columns.default };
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
   * is already in a log file, so fsyncing the logs suffices and needs no native thread. A log that
   * disappears meanwhile was replaced by synced tables.
   */
  sync(): Promise<void> {
    assert(this.#closing === undefined, 'sync of a closed store');
    return this.#track(this.#sync());
  }

  async #sync(): Promise<void> {
    try {
      // Listed before anything is awaited: a log made later holds only later writes.
      const logs = readdirSync(this.path).filter((name) => name.endsWith('.log'));
      const synced = new Map<string, number>();
      for (const log of logs) {
        const sizeBytes = await syncFile(path.join(this.path, log), { mayBeMissing: true });
        if (sizeBytes !== undefined) synced.set(log, sizeBytes);
      }
      await this.#syncedLogs.add(synced);
    } catch (cause) {
      throw new StoreFatalError(`cannot sync ${this.path}: ${messageOf(cause)}`, { cause });
    }
  }

  whenLogCaughtUp(): Promise<void> {
    return this.#logWriteback.whenCaughtUp();
  }

  /** Bytes of the files, logs included. */
  async physicalSizeBytes(): Promise<number> {
    let sizeBytes = 0;
    for (const name of await readdir(this.path)) {
      const found = await stat(path.join(this.path, name)).catch(() => undefined);
      sizeBytes += found?.size ?? 0;
    }
    return sizeBytes;
  }

  /** Waits until all borrowers have closed. */
  async whenIdle(): Promise<void> {
    for (const borrower of this.#borrowers) await borrower.whenClosed;
  }

  async closeBorrowers(): Promise<void> {
    await Promise.all([...this.#borrowers].map((borrower) => borrower.close()));
  }

  /** Closes the borrowers and the database. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#ended.abort(new GenerationBuildError('the store is closing'));
    await this.closeBorrowers();
    await Promise.allSettled([
      ...this.#calls,
      this.#writeback.whenIdle(),
      this.#logWriteback.whenIdle(),
      this.#space?.close(),
    ]);
    await new Promise<void>((resolve, reject) => {
      native.db_close(this.#db, (error) => {
        if (error === null) resolve();
        else reject(error);
      });
    });
  }

  /** `putBytes`: those of its revisions. The batch stays as it is. */
  writeBatch(batch: External, putBytes: number): void {
    assert(this.#closing === undefined, 'write to a closed store');
    try {
      native.batch_write(this.#db, batch, undefined);
    } catch (cause) {
      throw new StoreFatalError(`cannot write to ${this.path}: ${messageOf(cause)}`, { cause });
    }
    this.#wasWritten = true;
    this.#logWriteback.wrote(putBytes);
    this.#lookForFiles(putBytes);
    this.#revisionBytes += putBytes;
    // About when RocksDB flushes the revisions: the logs then hold two flushes at most.
    if (this.#revisionBytes >= this.flushBytes) this.#flushMeta();
    this.#writeback.wake();
  }

  #lookForFiles(putBytes: number): void {
    this.#bytesSinceLook += putBytes;
    // A small disk needs its space back at once, and has small files.
    if (this.#bytesSinceLook < RELEASE_LOOK_BYTES || this.flushBytes < FLUSH_BYTES_MAX) return;
    this.#bytesSinceLook = 0;
    this.#space ??= new SpaceRelease(
      this.path,
      (name) => this.#closing !== undefined || this.state.hasTable(name),
    );
    void this.#space.look();
  }

  #flushMeta(): void {
    this.#revisionBytes = 0;
    if (this.#limiting === undefined) void this.#limitSteps();
    const ballast = new Uint8Array(BALLAST_BYTES);
    const batch = native.batch_init();
    native.batch_put(batch, BALLAST_KEY, ballast, this.#metaChoice);
    for (let i = 0; i < BALLAST_COUNT; i++) this.writeBatch(batch, 0);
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
