// Implements Backend on RocksDB: readable staged writes, one native batch per commit, sizes and
// durability. Commits are not fsynced (ADR 3) because the Raft log is, and each batch's consistent
// index marks where replay starts.
//
// replacer.ts replaces the whole database, sweeps.ts admits compactions and hashes, and
// live-checkpoint.ts manages the index checkpoint. During a defragmentation every write is also
// passed to a `successor`.

import { assert, broken } from '../../../lib/base/assert.ts';
import type {
  Backend,
  MetaBucket,
  RevisionRecord,
  StoreCompression,
  Sweep,
  SweepRule,
} from '../../../lib/base/backend.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { keyBytesOf, type Revision } from '../../../lib/base/revision-key.ts';
import { nextTurn, sleep } from '../../../lib/process/real-timers.ts';
import type { BlockDirectory } from '../blocks/block-directory.ts';
import type { SweepHost } from './bulk/block-sweep.ts';
import type { Successor } from './bulk/successor.ts';
import { kindOf, Sweeps } from './bulk/sweeps.ts';
import { BackendView } from './bulk/view.ts';
import { CompressionWatch } from './compression-watch.ts';
import { GenerationBuildError } from './errors.ts';
import { FlushWatch } from './flush-watch.ts';
import { detachFirstBuffer } from './free-buffers.ts';
import { Garbage } from './generations/garbage.ts';
import type { Generation } from './generations/generation.ts';
import { KeptCheckpoint } from './generations/index-checkpoint.ts';
import { LiveCheckpoint, type PendingCheckpoint } from './generations/live-checkpoint.ts';
import { canCompact } from './generations/native-compaction.ts';
import { defaultFlushBytes, flushBytesOn } from './generations/tuning.ts';
import { CHECKPOINT_COMMIT_WAIT_MS, COMMIT_POLL_MS } from './limits.ts';
import { loadNativeCrc } from './native-crc.ts';
import { GenerationDirectory, type StoreCheck } from './opening/generation-directory.ts';
import { STAT_KEY } from './own-keys.ts';
import { BlockLayout } from './records/block-layout.ts';
import { MetaKeyScratch } from './records/meta-buckets.ts';
import { markUnfinished, unmarkUnfinished } from './records/partial-transactions.ts';
import { RevisionReader } from './records/revision-reader.ts';
import { StagedRevisions } from './records/staged-revisions.ts';
import { loadState, type StoredState } from './records/stored-state.ts';
import { Replacer } from './replacer.ts';

/** The extra memory without a limit on samples, when each background job holds its whole table. */
const UNLIMITED_TRAINING_BYTES = 256 * 1024 * 1024;

export interface RocksBackendOptions {
  /** The directory of generations: `<data-dir>/member/rocks`. */
  readonly directory: string;
  readonly logger: Logger;
  /** Bytes buffered in memory before a flush; lowered on a small disk. */
  readonly flushBytes?: number | undefined;
  /** 'auto' by default, which keeps what the store has until `watchCompression` is called. */
  readonly compression?: StoreCompression | undefined;
  /** Runs before anything is modified. */
  readonly check?: StoreCheck;
  /** Receives the index checkpoint, if any, while RocksDB opens in a thread. */
  readonly onCheckpoint?: (checkpoint: KeptCheckpoint) => void;
}

export class RocksBackend implements Backend {
  readonly #generations: GenerationDirectory;
  #live: Generation;
  #state: StoredState;
  #successor: Successor | undefined;
  readonly #staged: StagedRevisions;
  readonly #reader: RevisionReader;
  readonly #checkpoint: LiveCheckpoint;
  readonly #logger: Logger;
  readonly #sweeps: Sweeps;
  readonly #metaKey: MetaKeyScratch;
  #isStaged: boolean;
  /** True when a transaction was written in part. */
  #isUnfinished: boolean;
  /** The number of callers waiting for a commit. */
  #awaiting: number;
  readonly replacer: Replacer;
  readonly garbage: Garbage;
  #compressionWatch: CompressionWatch | undefined = undefined;
  #flushWatch: FlushWatch | undefined = undefined;
  #isSizeInUse = false;
  #closing: Promise<void> | undefined;

  private constructor(
    generations: GenerationDirectory,
    live: Generation,
    state: StoredState,
    { logger, flushBytes = defaultFlushBytes() }: RocksBackendOptions,
  ) {
    this.#checkpoint = new LiveCheckpoint({
      live: () => this.#live,
      isChanging: () => this.replacer.isChanging,
      isStaged: () => this.#isStaged,
      awaitCommit: () => this.#awaitCommit(),
    });
    this.#logger = logger;
    this.#sweeps = new Sweeps(flushBytes, () => this.replacer.isChanging);
    this.#generations = generations;
    this.#live = live;
    this.#state = state;
    this.#successor = undefined;
    this.#staged = new StagedRevisions();
    this.#reader = new RevisionReader(this.#staged);
    this.#metaKey = new MetaKeyScratch();
    this.#isStaged = false;
    this.#isUnfinished = false;
    this.#awaiting = 0;
    this.replacer = new Replacer(generations, logger, {
      live: () => this.#live,
      state: () => this.#state,
      whenSwept: async () => this.#sweeps.whenCompacted,
      whenCommitted: (signal) => this.whenCommitted(signal),
      writeAlsoTo: (successor) => {
        this.#successor = successor;
      },
      switchTo: (generation) => this.#switchTo(generation),
      startOver: (stored) => this.#startOver(stored),
    });
    this.garbage = new Garbage(this);
    this.#closing = undefined;
  }

  /**
   * Opens the store, or makes an empty one where there is none. Throws StoreOpenError; then nothing
   * has changed.
   */
  static async open(options: RocksBackendOptions): Promise<RocksBackend> {
    const { directory, logger, check, onCheckpoint } = options;
    loadNativeCrc();
    detachFirstBuffer();
    const { generations, live } = await GenerationDirectory.open(directory, logger, {
      flushBytes: flushBytesOn(directory, options.flushBytes ?? defaultFlushBytes()),
      compression: options.compression ?? 'auto',
      check,
      meanwhile: onCheckpoint && ((path) => KeptCheckpoint.read(path, onCheckpoint)),
    });
    try {
      const store = new RocksBackend(generations, live, await loadState(live), options);
      store.#checkpoint.findIn(live);
      return store;
    } catch (error) {
      await live.close();
      throw error;
    }
  }

  /**
   * Deletes crash leftovers. The caller must have verified that this store matches the Raft log.
   */
  async removeLeftovers(): Promise<void> {
    // A generation that this start has replaced may still be open, and creating files.
    await this.replacer.discardRetired();
    await this.#generations.removeLeftovers();
  }

  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    const state = this.#state;
    if (!state.isNext(main, sub)) {
      broken(`revision ${main}_${sub} does not come after ${state.lastMain}_${state.lastSub}`);
    }
    state.lastMain = main;
    state.lastSub = sub;
    this.#staged.put(main, sub, tombstone, value);
    this.#compressionWatch?.onWritten(value);
    this.#flushWatch?.onWritten(value.length);
    state.accounting.addRecord(keyBytesOf(tombstone), value.length);
    this.#isStaged = true;
  }

  deleteRevision(main: number, sub: number, tombstone: boolean): void {
    const value = this.#reader.get(this.#state.layout, main, sub, tombstone);
    if (value === undefined) return;
    this.#staged.delete(main, sub, tombstone);
    this.garbage.add(keyBytesOf(tombstone) + value.length);
    this.#state.accounting.removeRecord(keyBytesOf(tombstone), value.length);
    this.#isStaged = true;
  }

  getRevision(main: number, sub: number): Uint8Array | undefined {
    return this.#reader.get(this.#state.layout, main, sub, false);
  }

  getRevisions(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number = Infinity,
  ): (Uint8Array | undefined)[] {
    return this.#reader.getMany(this.#state.layout, mains, subs, bytesMax);
  }

  scanRevisions(
    fromMain: number,
    fromSub: number,
    toMain: number,
    limit: number,
  ): RevisionRecord[] {
    return this.#reader.scan(this.#state.layout, { fromMain, fromSub, toMain, limit });
  }

  openSweep(rule: SweepRule): Sweep | 'busy' | undefined {
    const { layout } = this.#state;
    if (!(layout instanceof BlockLayout)) return undefined;
    if (this.#isStaged || this.#closing !== undefined) return 'busy';
    const host: SweepHost = {
      canWrite: () => !this.#isStaged && layout === this.#state.layout,
      commit: (recordCount, payloadBytes) => {
        assert(this.#successor === undefined, 'no compaction sweeps during a defragmentation');
        this.#state.accounting.removeRecords(recordCount, payloadBytes);
        this.garbage.add(payloadBytes);
        this.#isStaged = true;
        this.commit();
      },
      onFailure: (error) =>
        this.#logger.warn(`continuing a ${kindOf(rule)} on the event loop`, { error }),
    };
    return this.#sweeps.open(layout, rule, host, this.sizeInUseBytes());
  }

  put(bucket: MetaBucket, key: Uint8Array, value: Uint8Array): void {
    this.#state.meta.put(bucket, key, value, this.#state.accounting);
    const stored = this.#metaKey.encode(bucket, key);
    this.#live.putMeta(stored, value);
    this.#successor?.mirror?.putMeta(stored, value);
    this.#isStaged = true;
  }

  delete(bucket: MetaBucket, key: Uint8Array): void {
    if (!this.#state.meta.delete(bucket, key, this.#state.accounting)) return;
    const stored = this.#metaKey.encode(bucket, key);
    this.#live.deleteMeta(stored);
    this.#successor?.mirror?.deleteMeta(stored);
    this.#isStaged = true;
  }

  get(bucket: MetaBucket, key: Uint8Array): Uint8Array | undefined {
    return this.#state.meta.get(bucket, key);
  }

  entries(bucket: MetaBucket): [key: Uint8Array, value: Uint8Array][] {
    return this.#state.meta.entries(bucket);
  }

  writePart(main: number): void {
    for (const generation of [this.#live, this.#successor?.mirror]) {
      if (generation !== undefined && !this.#isUnfinished) markUnfinished(generation, main);
    }
    this.#isUnfinished = true;
    this.#write();
    this.#isStaged = true;
  }

  /**
   * Throws StoreFatalError on a write failure. Memory is then ahead of the disk, and the process
   * must exit.
   */
  commit(): void {
    if (!this.#isStaged) return;
    if (this.#isUnfinished) this.#endUnfinished();
    const accounting = this.#state.accounting;
    if (this.#isSizeInUse) accounting.shrink();
    this.#live.putMeta(STAT_KEY, accounting.settle());
    this.#successor?.putSizes(accounting.inUseBytes);
    this.#write();
    this.#isStaged = false;
  }

  #write(): void {
    this.#staged.writeTo(this.#state.layout);
    this.#successor?.write(this.#staged);
    this.#staged.clear();
  }

  #endUnfinished(): void {
    this.#isUnfinished = false;
    unmarkUnfinished(this.#live);
    if (this.#successor?.mirror !== undefined) unmarkUnfinished(this.#successor.mirror);
  }

  sizeBytes(): number {
    if (this.#isSizeInUse) this.#state.accounting.shrink();
    return this.#state.accounting.sizeBytes;
  }

  countOnlyUse(): void {
    this.#isSizeInUse = true;
  }

  /** Views and scans that read one state of the store over time. */
  openReadCount(): number {
    return this.liveGeneration.borrowers.count;
  }

  sizeInUseBytes(): number {
    return this.#state.accounting.inUseBytes;
  }

  /** The memory of the block and table indexes, and of compression beyond its share. */
  memoryBytes(): number {
    const { state, isCompressed } = this.#live;
    const trainingBytes = isCompressed && !canCompact() ? UNLIMITED_TRAINING_BYTES : 0;
    return (this.blockDirectory?.memoryBytes ?? 0) + state.indexBytes() + trainingBytes;
  }

  /** About what a copy of the files takes: the tables, and the logs of two flushes. */
  diskBytes(): number {
    return this.#live.state.tableBytes() + 2 * this.#live.flushBytes;
  }

  /**
   * Makes everything committed before this call survive a loss of power. Throws StoreFatalError.
   */
  async sync(): Promise<void> {
    await Promise.all([this.#live.sync(), this.#successor?.sync()]);
  }

  get isCommitAwaited(): boolean {
    return this.#awaiting > 0;
  }

  /** Resolves in a turn in which no writes are staged, or soon after an abort. */
  async whenCommitted(signal?: AbortSignal): Promise<void> {
    this.#awaiting++;
    try {
      while (this.#isStaged && signal?.aborted !== true) await nextTurn();
    } finally {
      this.#awaiting--;
    }
  }

  /** The database in use, for threads that read it. Defragmentation and replacement change it. */
  get liveGeneration(): Generation {
    return this.#live;
  }

  /** No record comes before this revision. */
  firstRevision(): Revision {
    return this.#state.layout.first();
  }

  /** The blocks of the live generation; undefined in the old layout. */
  get blockDirectory(): BlockDirectory | undefined {
    const { layout } = this.#state;
    return layout instanceof BlockLayout ? layout.directory : undefined;
  }

  /** The store has format 1 or 2; a defragmentation converts it. */
  get hasOldLayout(): boolean {
    return this.blockDirectory === undefined;
  }

  /** Opens a point-in-time view, which must be closed. There must be no staged writes. */
  openView(): BackendView {
    assert(!this.#isStaged, 'a view cannot hold staged writes');
    return new BackendView(this.#live, this.firstRevision());
  }

  /**
   * Removes every record that has been deleted so far from the disk, and lowers `sizeBytes` by as
   * much. Reads and writes continue. A GenerationBuildError leaves the store unchanged.
   */
  async defragment(): Promise<void> {
    await this.replacer.whenChanged();
    await this.#sweeps.yieldToCompaction();
    await this.#sweeps.whenCompacted;
    // RocksDB has not seen the deletions that are staged.
    await this.#awaitCommit();
    const inUseBytes = this.sizeInUseBytes();
    await this.garbage.remove(true);
    await this.replacer.whenRetired();
    await this.#awaitCommit();
    if (this.#closing !== undefined) throw new GenerationBuildError('the store is closing');
    this.#state.accounting.shrink(inUseBytes);
    // Otherwise the next commit has it.
    if (this.#isStaged) return;
    this.#isStaged = true;
    this.commit();
    await this.sync();
  }

  /** Copies the records in use to a new generation. Concurrent calls share the copy. */
  async rewrite(): Promise<void> {
    await this.#sweeps.yieldToCompaction();
    if (this.replacer.isCopying) return this.replacer.defragment();
    return this.garbage.removeBy(() => this.replacer.defragment());
  }

  /** From now on the store is compressed once that pays. */
  watchCompression(): void {
    this.#compressionWatch = new CompressionWatch(this, this.#logger);
  }

  /** From now on the flushes adapt to the load and to the free space. */
  watchFlushes(): void {
    this.#flushWatch = new FlushWatch(this, this.#generations.flushBytes, this.#logger);
  }

  get hasCheckpoint(): boolean {
    return this.#checkpoint.exists;
  }

  dropCheckpoint(): void {
    this.#checkpoint.drop();
  }

  beginCheckpoint(): Promise<PendingCheckpoint | undefined> {
    return this.#checkpoint.begin();
  }

  /** Syncs and closes. Work in progress is aborted and staged writes are lost. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  /**
   * Waits for a commit, with a timeout because a closing store may never commit its staged writes.
   */
  async #awaitCommit(): Promise<void> {
    this.#awaiting++;
    const endMs = performance.now() + CHECKPOINT_COMMIT_WAIT_MS;
    while (this.#isStaged && performance.now() < endMs) await sleep(COMMIT_POLL_MS);
    this.#awaiting--;
  }

  #switchTo(generation: Generation): void {
    this.#checkpoint.findIn(generation);
    generation.onDamage = this.#live.onDamage;
    this.#live.onDamage = undefined;
    this.#live = generation;
  }

  #startOver(state: StoredState): void {
    this.#state = state;
    this.garbage.estimate();
    this.#staged.clear();
    this.#isStaged = false;
    this.#isUnfinished = false;
  }

  async #close(): Promise<void> {
    await this.replacer.close();
    try {
      await this.#live.sync();
    } finally {
      await this.#live.close();
    }
  }
}
