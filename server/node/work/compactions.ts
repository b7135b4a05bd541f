// Runs compactions in slices.

import type { Clock } from '../../../lib/base/clock.ts';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { Progress } from '../../../lib/base/progress.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { CompactionJob } from '../../mvcc/background-jobs.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import { HOUSEWORK_SLICE_MS } from '../limits.ts';
import type { NodeMetrics } from '../metrics.ts';
import { type BackgroundDeps, resumeWalk } from './record-walks.ts';

/**
 * Records that a slice of a compaction handles for each revision written since the slice before,
 * even if that takes longer than HOUSEWORK_SLICE_MS; the end of a batch still ends the slice. With
 * less than one, each compaction takes longer than the last. The idea is that of Go's mark assists.
 */
const COMPACTED_PER_REVISION = 2;

/** The longest slice of a compaction that is falling behind writes. A default batch takes 5 ms. */
export const COMPACTION_SLICE_MS_MAX = 8;

/** Records compacted between clock checks, at about 5 us each. */
export const COMPACTION_STEP_RECORDS = 100;

/** While writers are active, a sweep pauses for this multiple of its slice's duration. */
const SWEEP_PAUSE_FACTOR = 3;
const SWEEP_PAUSE_MS_MIN = 3;

/** Writers count as active for this long after a write, since they may be waiting for the disk. */
const WRITERS_ACTIVE_MS = 200;

export interface BackgroundOptions {
  /**
   * Records a compaction deletes at once, and the pause after each batch. etcd:
   * --compaction-batch-limit.
   */
  readonly compactionBatchLimit: number;
  readonly compactionPauseMs: number;
}

type StepOutcome = 'working' | 'batch' | 'waiting' | 'done';

export class Compactions {
  readonly #store: MvccStore;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #logger: Logger;
  readonly #options: BackgroundOptions;
  readonly #metrics: NodeMetrics;
  readonly #commit: () => void;
  readonly #onIdle: () => void;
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
  #isDamaged = false;
  /** A compaction waits for the store to be found whole. */
  #isSuspended = false;
  #isStopped = false;

  /** `onIdle` is called when the last scheduled compaction has finished. */
  constructor(deps: BackgroundDeps, options: BackgroundOptions, onIdle: () => void) {
    this.#store = deps.store;
    this.#clock = deps.clock;
    this.#scheduler = deps.scheduler;
    this.#logger = deps.logger;
    this.#metrics = deps.metrics;
    this.#options = options;
    this.#commit = deps.commit;
    this.#onIdle = onIdle;
  }

  get isRunning(): boolean {
    return this.#isCompacting;
  }

  get pauseMs(): number {
    return this.#options.compactionPauseMs;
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
  wait(done: () => void): void {
    if (this.#store.pendingCompaction === undefined) done();
    else this.#compactionWaiters.push({ revision: this.#store.compactRevision, done });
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
    else if (!hasWriters || job.sweepRun?.isOpen !== true) resumeWalk(this.#scheduler, job, slice);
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
    this.#onIdle();
    this.#releaseWaiters(Number.POSITIVE_INFINITY);
  }

  #releaseWaiters(finished: number): void {
    const waiters = this.#compactionWaiters;
    this.#compactionWaiters = waiters.filter(({ revision }) => revision > finished);
    for (const { revision, done } of waiters) if (revision <= finished) done();
  }
}
