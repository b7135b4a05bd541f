// Alternates between hashes and a compaction, which cannot run together. While a compaction is
// pending, hashes start in batches, and after each batch the compaction runs for as long as it had
// to wait. So neither starves the other.

import { assert } from '../../../lib/base/assert.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import type { Cancel, Scheduler } from '../../../lib/process/scheduler.ts';

export class HashOrder {
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #isCompactionPending: () => boolean;
  #runningCount = 0;
  #batchStartMs = 0;
  readonly #waiting: (() => void)[] = [];
  /** Set during the compaction's turn. */
  #cancelTurn: Cancel | undefined = undefined;

  constructor(
    time: { readonly clock: Clock; readonly scheduler: Scheduler },
    isCompactionPending: () => boolean,
  ) {
    this.#clock = time.clock;
    this.#scheduler = time.scheduler;
    this.#isCompactionPending = isCompactionPending;
  }

  /** Calls `start` when a hash may run. The hash must call `leave` when it ends. */
  enter(start: () => void): void {
    this.#waiting.push(start);
    const isTaken = this.#runningCount > 0 || this.#cancelTurn !== undefined;
    if (!isTaken || !this.#isCompactionPending()) this.startWaiting();
  }

  /** `pauseMs` is how long the compaction may sleep before it notices its turn. */
  leave(pauseMs: number): void {
    assert(this.#runningCount > 0, 'a hash ends that has not started');
    if (--this.#runningCount > 0) return;
    if (!this.#isCompactionPending()) {
      this.startWaiting();
      return;
    }
    const turnMs = this.#clock.monotonicMs() - this.#batchStartMs + 2 * pauseMs;
    this.#cancelTurn = this.#scheduler.after(turnMs, () => this.startWaiting());
  }

  /** Ends the compaction's turn. */
  startWaiting(): void {
    this.#cancelTurn?.();
    this.#cancelTurn = undefined;
    const batch = this.#waiting.splice(0);
    this.#batchStartMs = this.#clock.monotonicMs();
    this.#runningCount += batch.length;
    for (const start of batch) start();
  }
}
