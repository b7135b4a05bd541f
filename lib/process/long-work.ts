// Runs work that is too long for one turn of the event loop. All jobs of one kind share one slice
// in each turn, however many there are. Their owners are served in rotation, and each slice is
// timed and charged to its payer.

import type { Clock } from '../base/clock.ts';
import { FairQueue } from '../base/fair-queue.ts';
import type { Owner } from '../base/fair-share.ts';
import type { Scheduler } from './scheduler.ts';

export interface Time {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
}

/** The call that work is done for. */
export interface Payer {
  readonly account?: { readonly owner: Owner } | undefined;
  /** Is told the time that was spent on it, without that of waiting. */
  addWork?(tookMs: number): void;
}

export interface LongJob {
  /** A user, or undefined for work that belongs to none. */
  readonly owner?: Owner;
  /** Read after each slice. */
  readonly payer?: Payer | undefined;
  /** In place of the slice of its kind. */
  readonly sliceMs?: number;
  /** Takes much less than a slice. False if the job has ended, or waits to be run again. */
  step(): boolean;
  /** Not part of the slice's time. `hasMore` is the result of the last step. */
  afterSlice?(hasMore: boolean): void;
  /** Puts off the next slice of its kind by the returned time; by one turn for 0. */
  pauseMs?(): number | undefined;
}

/** The jobs of one kind. */
export class LongWork {
  readonly #time: Time;
  readonly #sliceMs: number;
  readonly #waiting: FairQueue<LongJob> = new FairQueue();
  #isTurnTaken = false;

  constructor(time: Time, sliceMs: number) {
    this.#time = time;
    this.#sliceMs = sliceMs;
  }

  /** Begins at once if this turn's slice is unused. */
  run(job: LongJob): void {
    if (this.#isTurnTaken) {
      this.#waiting.push(job.owner, job);
    } else {
      this.#takeTurn(0);
      this.#slice(job);
    }
  }

  /** Begins after this call has returned. */
  runLater(job: LongJob): void {
    this.#waiting.push(job.owner, job);
    if (!this.#isTurnTaken) this.#takeTurn(0);
  }

  #takeTurn(delayMs: number): void {
    this.#isTurnTaken = true;
    if (delayMs === 0) this.#time.scheduler.soon(this.#onTurn);
    else this.#time.scheduler.after(delayMs, this.#onTurn);
  }

  readonly #onTurn = (): void => {
    let tookMs = 0;
    let pauseMs: number | undefined;
    this.#isTurnTaken = this.#waiting.size > 0;
    for (let left = this.#waiting.size; left > 0; left--) {
      const job = this.#waiting.shift() as LongJob;
      pauseMs = job.pauseMs?.();
      if (pauseMs === undefined) tookMs += this.#slice(job);
      else this.#waiting.push(job.owner, job);
      if (pauseMs !== undefined || tookMs >= (job.sliceMs ?? this.#sliceMs)) break;
    }
    if (this.#isTurnTaken) this.#takeTurn(pauseMs ?? 0);
  };

  /** Returns the time that it took, including `afterSlice`. */
  #slice(job: LongJob): number {
    const { clock } = this.#time;
    const startMs = clock.monotonicMs();
    const endMs = startMs + (job.sliceMs ?? this.#sliceMs);
    let hasMore = job.step();
    while (hasMore && clock.monotonicMs() < endMs) hasMore = job.step();
    job.payer?.addWork?.(clock.monotonicMs() - startMs);
    if (hasMore) this.#waiting.push(job.owner, job);
    job.afterSlice?.(hasMore);
    return clock.monotonicMs() - startMs;
  }
}
