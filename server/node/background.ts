// Runs compaction and hashing in slices.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { Progress } from '../../lib/base/progress.ts';
import { LongWork, type Payer } from '../../lib/process/long-work.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { CompactionJob, HashKvJob, RecordWalk } from '../mvcc/background-jobs.ts';
import type { KeyValueHash } from '../mvcc/kv-hasher.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { HashTurns } from './hash-turns.ts';
import {
  COMPACTED_PER_REVISION,
  COMPACTION_SLICE_MS_MAX,
  COMPACTION_STEP_RECORDS,
  HASH_STEP_RECORDS,
  HOUSEWORK_SLICE_MS,
  SWEEP_PAUSE_FACTOR,
  SWEEP_PAUSE_MS_MIN,
  SWEEP_RETRY_MS,
  SWEEP_WORK_FRACTION,
  WRITERS_ACTIVE_MS,
} from './limits.ts';
import type { NodeMetrics } from './metrics.ts';

export interface BackgroundOptions {
  /**
   * Records a compaction deletes at once, and the pause after each batch. etcd:
   * --compaction-batch-limit.
   */
  readonly compactionBatchLimit: number;
  readonly compactionPauseMs: number;
}

type HashDone = (result: KeyValueHash | EtcdError) => void;
type SliceDone = (result: KeyValueHash | EtcdError | undefined) => void;

type StepOutcome = 'working' | 'batch' | 'waiting' | 'done';

export class Background {
  readonly #store: MvccStore;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #logger: Logger;
  readonly #options: BackgroundOptions;
  readonly #metrics: NodeMetrics;
  readonly #commit: () => void;
  #isCompacting = false;
  #compactionStartMs = 0;
  #progress: Progress = new Progress(0);
  /** Records handled in the current batch. */
  #batchRecords = 0;
  /** The store's revision at the last slice. */
  #sliceRevision = 0;
  /** When a slice last found that the store had been written. */
  #writtenMs = Number.NEGATIVE_INFINITY;
  #compactionWaiters: { readonly revision: number; readonly done: () => void }[] = [];
  readonly #hashTurns: HashTurns;
  readonly #hashes: LongWork;
  #isDamaged = false;
  /** A compaction waits for the store to be found whole. */
  #isSuspended = false;
  #isStopped = false;

  constructor(
    store: MvccStore,
    deps: {
      readonly clock: Clock;
      readonly scheduler: Scheduler;
      readonly logger: Logger;
      readonly metrics: NodeMetrics;
    },
    options: BackgroundOptions,
    /** Commits all staged writes, including those of other components. */
    commit: () => void,
  ) {
    this.#store = store;
    this.#clock = deps.clock;
    this.#scheduler = deps.scheduler;
    this.#logger = deps.logger;
    this.#metrics = deps.metrics;
    this.#options = options;
    this.#commit = commit;
    this.#hashes = new LongWork(deps, HOUSEWORK_SLICE_MS);
    this.#hashTurns = new HashTurns(deps, () => this.#isCompacting);
  }

  /** Runs all scheduled compactions. Called at startup and after one is scheduled. */
  compact(): void {
    if (this.#isCompacting || this.#store.pendingCompaction === undefined) return;
    this.#isCompacting = true;
    this.#sliceRevision = this.#store.revision;
    this.#compactionStartMs = this.#clock.monotonicMs();
    this.#progress = new Progress(this.#compactionStartMs);
    this.#scheduler.soon(() => this.#compactSlice());
  }

  /** Calls back once the compactions that are scheduled by now have finished. */
  waitCompactions(done: () => void): void {
    if (this.#store.pendingCompaction === undefined) done();
    else this.#compactionWaiters.push({ revision: this.#store.compactRevision, done });
  }

  /** Computes a HashKV. `done` gets compacted or futureRev when the revision cannot be hashed. */
  hashKv(revision: number, done: HashDone, payer?: Payer): void {
    const later = (): void => this.waitCompactions(() => this.hashKv(revision, done, payer));
    if (this.#store.isHashPending(revision)) {
      later();
      return;
    }
    this.#hashTurns.enter(() =>
      this.#hash(revision, payer, (result) => {
        this.#hashTurns.leave(this.#options.compactionPauseMs);
        if (result === undefined) later();
        else done(result);
      }),
    );
  }

  /** Returns undefined when the hash has to be computed later. */
  #hash(revision: number, payer: Payer | undefined, done: SliceDone): void {
    if (!this.#store.isReady) {
      done(new EtcdError('timeout'));
      return;
    }
    // etcd: returns a digest that differs from those of members before or after the compaction.
    if (this.#store.isHashPending(revision)) {
      done(undefined);
      return;
    }
    let job: HashKvJob;
    try {
      job = this.#store.hashKv(revision);
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      done(error);
      return;
    }
    const startMs = this.#clock.monotonicMs();
    const slice = (): void =>
      this.#runHash(job, payer, (result) => {
        this.#metrics.hashKvSeconds.observe((this.#clock.monotonicMs() - startMs) / 1000);
        done(result);
      });
    // A sweep begins with a commit, which the caller may not expect.
    if (job.engine === 'sweep' && !job.done) this.#scheduler.soon(slice);
    else slice();
  }

  stop(): void {
    this.#isStopped = true;
    this.#store.pins.revoke();
  }

  /** Suspends work on a store that may be damaged, where a scan would crash the process. */
  setDamaged(isDamaged: boolean): void {
    this.#isDamaged = isDamaged;
    if (isDamaged) this.#store.pins.revoke();
    if (isDamaged || !this.#isSuspended) return;
    this.#isSuspended = false;
    this.#scheduler.soon(() => this.#compactSlice());
  }

  #compactSlice(): void {
    this.#isSuspended = this.#isDamaged;
    if (this.#isStopped || this.#isDamaged) return;
    const job = this.#store.pendingCompaction;
    if (job === undefined) {
      this.#finishCompactions();
      return;
    }
    const { compactAfterAcquiredBatchTxLock: begun } = FAILPOINTS;
    if (!begun.isSet || !begun.holds(() => this.#compactBatch(job))) this.#compactBatch(job);
  }

  #compactBatch(job: CompactionJob): void {
    // While a test held it, the store may have been replaced.
    if (this.#isStopped || this.#store.pendingCompaction !== job) {
      this.#compactSlice();
      return;
    }
    const startMs = this.#clock.monotonicMs();
    this.#revokeSlowPins(startMs);
    if (job.engine === 'sweep') this.#commit();
    if (this.#store.revision !== this.#sliceRevision) this.#writtenMs = startMs;
    const hasWriters = startMs - this.#writtenMs < WRITERS_ACTIVE_MS;
    const state = this.#compactSteps(job, startMs);
    FAILPOINTS.compactBeforeCommitBatch.hit();
    this.#commit();
    FAILPOINTS.compactAfterCommitBatch.hit();
    const nowMs = this.#clock.monotonicMs();
    this.#metrics.compactionPauseMs.observe(nowMs - startMs);
    if (state === 'done') this.#finishCompaction(job.revision, nowMs);
    else this.#tellProgress(job, nowMs);
    // etcd: pauses after each full batch; a small compaction is over at once.
    const isPausing = state === 'batch' || state === 'waiting';
    const slice = (): void => this.#compactSlice();
    if (isPausing) this.#scheduler.after(this.#options.compactionPauseMs, slice);
    else if (job.engine === 'records') this.#scheduler.after(0, slice);
    else if (!hasWriters || job.sweepRun?.isOpen !== true) this.#resume(job, slice);
    else
      this.#scheduler.after(
        Math.max(SWEEP_PAUSE_MS_MIN, SWEEP_PAUSE_FACTOR * (nowMs - startMs)),
        slice,
      );
  }

  #tellProgress(job: CompactionJob, nowMs: number): void {
    const report = this.#progress.report(job.donePart, nowMs);
    if (report === undefined) return;
    this.#logger.info('still compacting', { 'compact-revision': job.revision, ...report });
  }

  #revokeSlowPins(nowMs: number): void {
    const { pins, compactRevision } = this.#store;
    const reads = pins.revokeSlow(compactRevision, nowMs);
    if (reads === 0) return;
    const fields = { 'compact-revision': compactRevision, reads };
    this.#logger.warn('ended slow reads that delayed a compaction', fields);
  }

  /** Runs the next slice of a job as soon as it can advance. */
  #resume({ sweepRun: run }: RecordWalk, slice: () => void): void {
    if (run?.isBlocked !== true) this.#scheduler.soon(slice);
    else if (!run.isOpen) this.#scheduler.after(SWEEP_RETRY_MS, slice);
    else run.whenReady(() => this.#scheduler.soon(slice));
  }

  /** Runs one slice, with more steps if many revisions were written since the last. */
  #compactSteps(job: CompactionJob, startMs: number): StepOutcome {
    const { revision } = this.#store;
    const dueRecords =
      this.#batchRecords + COMPACTED_PER_REVISION * (revision - this.#sliceRevision);
    this.#sliceRevision = revision;
    for (;;) {
      const state = this.#compactStep(job);
      if (job.sweepRun?.isBlocked === true) return state;
      const isBehind = job.engine === 'records' && this.#batchRecords < dueRecords;
      const sliceMs = isBehind ? COMPACTION_SLICE_MS_MAX : HOUSEWORK_SLICE_MS;
      if (state !== 'working' || this.#clock.monotonicMs() >= startMs + sliceMs) return state;
    }
  }

  /** Runs the part of a batch between two clock checks. Returns `batch` when the batch is full. */
  #compactStep(job: CompactionJob): StepOutcome {
    const { compactionBatchLimit } = this.#options;
    const records = Math.min(COMPACTION_STEP_RECORDS, compactionBatchLimit - this.#batchRecords);
    const startMs = job.isInIndex ? this.#clock.monotonicMs() : undefined;
    const state = job.step(records);
    if (startMs !== undefined) {
      this.#metrics.indexCompactionPauseMs.observe(this.#clock.monotonicMs() - startMs);
    }
    if (state !== 'batch') return state;
    this.#batchRecords += records;
    if (this.#batchRecords < compactionBatchLimit) return 'working';
    this.#batchRecords = 0;
    return 'batch';
  }

  #finishCompaction(revision: number, nowMs: number): void {
    this.#batchRecords = 0;
    this.#metrics.compactionTotalMs.observe(nowMs - this.#compactionStartMs);
    this.#metrics.compactionLast.set(Math.floor(this.#clock.wallMs() / 1000));
    const hash = this.#store.compactionHashes().find((known) => known.revision === revision);
    this.#logger.info('finished scheduled compaction', {
      'compact-revision': revision,
      took: `${(nowMs - this.#compactionStartMs).toFixed(3)}ms`,
      hash: hash?.hash,
      'current-db-size-bytes': this.#store.backend.sizeBytes(),
      'current-db-size-in-use-bytes': this.#store.backend.sizeInUseBytes(),
    });
    this.#compactionStartMs = nowMs;
    this.#progress = new Progress(nowMs);
    if (this.#store.pendingCompaction !== undefined) this.#releaseWaiters(revision);
  }

  #finishCompactions(): void {
    this.#isCompacting = false;
    this.#hashTurns.startWaiting();
    this.#releaseWaiters(Number.POSITIVE_INFINITY);
  }

  #releaseWaiters(finished: number): void {
    const waiters = this.#compactionWaiters;
    this.#compactionWaiters = waiters.filter(({ revision }) => revision > finished);
    for (const { revision, done } of waiters) if (revision <= finished) done();
  }

  /** Runs a hash until it ends or must wait. Its result is undefined if the store was replaced. */
  #runHash(job: HashKvJob, payer: Payer | undefined, done: SliceDone): void {
    let isDone = false;
    const step = (): boolean => {
      if (this.#isStopped || this.#isDamaged) return false;
      if (job.engine === 'sweep' && !job.done && job.sweepRun?.isOpen !== true) this.#commit();
      isDone = job.step(HASH_STEP_RECORDS);
      return !isDone && job.sweepRun?.isBlocked !== true;
    };
    const afterSlice = (hasMore: boolean): void => {
      if (isDone) {
        job.sweepRun?.close();
        done(job.result);
      } else if (!hasMore) this.#awaitSweep(job, payer, done);
    };
    this.#hashes.run({ owner: payer?.account?.owner, payer, step, afterSlice });
  }

  #awaitSweep(job: HashKvJob, payer: Payer | undefined, done: SliceDone): void {
    if (this.#isStopped || this.#isDamaged) {
      job.cancel();
      if (this.#isDamaged) done(new EtcdError('corrupt'));
      return;
    }
    const pausedMs = this.#clock.monotonicMs();
    const isSweeping = job.sweepRun?.isOpen === true;
    this.#resume(job, () => {
      const waitedMs = this.#clock.monotonicMs() - pausedMs;
      if (isSweeping) payer?.addWork?.(SWEEP_WORK_FRACTION * waitedMs);
      this.#runHash(job, payer, done);
    });
  }
}
