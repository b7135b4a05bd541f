// Computes hashes of the store in slices, between compactions.

import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import { LongWork, type Payer } from '../../../lib/process/long-work.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { HashKvJob } from '../../mvcc/background-jobs.ts';
import type { KeyValueHash } from '../../mvcc/kv-hasher.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import { HOUSEWORK_SLICE_MS } from '../limits.ts';
import type { NodeMetrics } from '../metrics.ts';
import type { Compactions } from './compactions.ts';
import { HashOrder } from './hash-order.ts';
import { type BackgroundDeps, resumeWalk } from './record-walks.ts';

/** Records hashed between clock checks; about half a millisecond. */
const HASH_STEP_RECORDS = 200;

/**
 * The part of the wait for a sweep's thread that counts as the work of a HashKV call. The wait
 * grows on a busy machine, and an occasional hash must not outrank a steady load.
 */
const SWEEP_WORK_FRACTION = 1 / 4;

export type HashDone = (result: KeyValueHash | EtcdError) => void;
type SliceDone = (result: KeyValueHash | EtcdError | undefined) => void;

export class Hashes {
  isDamaged = false;
  isStopped = false;
  readonly order: HashOrder;
  readonly #store: MvccStore;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #metrics: NodeMetrics;
  readonly #compactions: Compactions;
  readonly #commit: () => void;
  readonly #work: LongWork;

  constructor(deps: BackgroundDeps, compactions: Compactions) {
    this.#store = deps.store;
    this.#clock = deps.clock;
    this.#scheduler = deps.scheduler;
    this.#metrics = deps.metrics;
    this.#commit = deps.commit;
    this.#compactions = compactions;
    this.#work = new LongWork(deps, HOUSEWORK_SLICE_MS);
    this.order = new HashOrder(deps, () => compactions.isRunning);
  }

  /** Computes a HashKV. `done` gets compacted or futureRev when the revision cannot be hashed. */
  hashKv(revision: number, done: HashDone, payer?: Payer): void {
    const later = (): void => this.#compactions.wait(() => this.hashKv(revision, done, payer));
    if (this.#store.isHashPending(revision)) {
      later();
      return;
    }
    this.order.enter(() =>
      this.#hash(revision, payer, (result) => {
        this.order.leave(this.#compactions.pauseMs);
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

  /** Runs a hash until it ends or must wait. Its result is undefined if the store was replaced. */
  #runHash(job: HashKvJob, payer: Payer | undefined, done: SliceDone): void {
    let isDone = false;
    const step = (): boolean => {
      if (this.isStopped || this.isDamaged) return false;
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
    this.#work.run({ owner: payer?.account?.owner, payer, step, afterSlice });
  }

  #awaitSweep(job: HashKvJob, payer: Payer | undefined, done: SliceDone): void {
    if (this.isStopped || this.isDamaged) {
      job.cancel();
      if (this.isDamaged) done(new EtcdError('corrupt'));
      return;
    }
    const pausedMs = this.#clock.monotonicMs();
    const isSweeping = job.sweepRun?.isOpen === true;
    resumeWalk(this.#scheduler, job, () => {
      const waitedMs = this.#clock.monotonicMs() - pausedMs;
      if (isSweeping) payer?.addWork?.(SWEEP_WORK_FRACTION * waitedMs);
      this.#runHash(job, payer, done);
    });
  }
}
