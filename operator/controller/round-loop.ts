// The generic loop over all clusters: takes keys from the queue, runs a few rounds concurrently,
// and schedules the next ones. A failed round backs off, and a successful round returns its requeue
// delay.

import { afterAttending } from '../../lib/base/attending.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { ClusterKey } from '../model/observed.ts';
import type { RoundSignals } from './execution.ts';
import type { ControllerClock, ControllerLog } from './ports.ts';
import type { RoundResult } from './round.ts';
import { type QueueListener, WorkQueue } from './work-queue.ts';

/** Clusters reconciled concurrently. Each mostly waits for the network. */
const CONCURRENT_RECONCILES = 4;
/**
 * Time after which a round that waits for members releases its worker. Healthy members answer
 * sooner, and unresponsive clusters must not occupy all workers.
 */
const SLOW_MEMBERS_MS = 200;
/** The most that a late tick counts toward it. Less than for a deadline, since rounds add load. */
const SLOW_MEMBERS_TICK_MS_MAX = 40;
/** Spreads simultaneously scheduled rounds by up to this fraction of their delay. */
const JITTER_FRACTION = 0.1;
/** A round is attempted at least this often despite failures, so the status is at most 30 s old. */
const STATUS_AGE_MS_MAX = 20_000;
/** Time for running actions when the operator stops: enough for one write to a busy API server. */
const STOP_GRACE_MS = 5_000;

export interface LoopOptions {
  readonly clock: ControllerClock;
  readonly log: ControllerLog;
  readonly concurrency?: number;
  /** A number in [0, 1), for jitter; Math.random in production. */
  readonly random: () => number;
  /** Hooks for metrics. */
  readonly queueListener?: QueueListener;
  readonly onRound?: (key: ClusterKey, result: RoundResult, durationMs: number) => void;
}

export type RunRound = (key: ClusterKey, signals: RoundSignals) => Promise<RoundResult>;

export class RoundLoop {
  readonly #options: LoopOptions;
  readonly #runRound: RunRound;
  readonly #queue: WorkQueue;
  readonly #running: Set<Promise<void>> = new Set();
  /** Running rounds that no longer count as workers, because their members were slow. */
  readonly #aside: Set<string> = new Set();
  #stopping: AbortController = new AbortController();
  #ending: AbortController = new AbortController();

  constructor(options: LoopOptions, run: RunRound) {
    this.#options = options;
    this.#runRound = run;
    this.#queue = new WorkQueue(options.clock, () => this.#fill(), options.queueListener);
  }

  get queue(): WorkQueue {
    return this.#queue;
  }

  /** Schedules a round because the cluster has changed. */
  enqueue(key: ClusterKey): void {
    this.#queue.add(`${key.namespace}/${key.name}`);
  }

  /**
   * Starts no new work and cancels reads. Each round may finish its current action, so that the
   * event is recorded, unless that exceeds the grace period.
   */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#queue.close();
    const stopGrace = this.#options.clock.after(STOP_GRACE_MS, () => this.abort());
    await Promise.all(this.#running);
    stopGrace();
  }

  /** Cancels everything immediately, because another operator may be active. */
  abort(): void {
    this.#stopping.abort();
    this.#ending.abort();
    this.#queue.close();
  }

  /** Accepts work again after `abort`. The rounds that it canceled keep their aborted signals. */
  resume(): void {
    this.#stopping = new AbortController();
    this.#ending = new AbortController();
    this.#queue.open();
  }

  #fill(): void {
    const limit = this.#options.concurrency ?? CONCURRENT_RECONCILES;
    while (!this.#stopping.signal.aborted && this.#running.size - this.#aside.size < limit) {
      const key = this.#queue.take();
      if (key === undefined) return;
      const round = this.#work(key).finally(() => {
        this.#running.delete(round);
        this.#aside.delete(key);
        this.#queue.done(key);
        this.#fill();
      });
      this.#running.add(round);
    }
  }

  /** Never rejects: an exception counts as a failed round. */
  async #work(text: string): Promise<void> {
    const { clock, log, onRound } = this.#options;
    const [namespace = '', name = ''] = text.split('/');
    const key = { namespace, name };
    const startMs = clock.nowMs();
    let result: RoundResult;
    try {
      result = await this.#runRound(key, {
        stopping: this.#stopping.signal,
        ending: this.#ending.signal,
        awaitMembers: (asked) => this.#awaitMembers(text, asked),
      });
    } catch (cause) {
      result = { kind: 'failed', acts: 0, action: 'round', cause };
    }
    onRound?.(key, result, clock.nowMs() - startMs);
    switch (result.kind) {
      case 'stopped':
        return;
      case 'gone':
        this.#queue.drop(text);
        return;
      case 'done':
        this.#queue.forgetFailures(text);
        this.#queue.addAfter(text, this.#spread(result.requeueAfterMs));
        return;
      case 'failed': {
        const retryMs = this.#queue.addAfterFailure(text);
        // Cap the backoff so that the status stays fresh. The earlier time wins.
        this.#queue.addAfter(text, this.#spread(STATUS_AGE_MS_MAX));
        const error = messageOf(result.cause);
        log.error('reconcile failed', { namespace, name, action: result.action, error, retryMs });
      }
    }
  }

  #awaitMembers<T>(key: string, asked: Promise<T>): Promise<T> {
    // If the operator's own delay counted, each late round would admit another and slow them all.
    const stepAside = (): void => {
      this.#aside.add(key);
      this.#fill();
    };
    const { clock } = this.#options;
    const cancel = afterAttending(clock, SLOW_MEMBERS_MS, stepAside, SLOW_MEMBERS_TICK_MS_MAX);
    return asked.finally(cancel);
  }

  #spread(delayMs: number): number {
    return Math.round(delayMs * (1 - JITTER_FRACTION * this.#options.random()));
  }
}
