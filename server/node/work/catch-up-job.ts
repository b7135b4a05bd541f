// Runs watcher catch-up as long work. Watchers that are behind share their reading of the history,
// so it pauses between slices while more of them arrive. A slice is charged to the stream whose
// watcher led its last step.

import { acceptedCount } from '../../../lib/process/accepted-connections.ts';
import { type LongJob, LongWork, type Payer, type Time } from '../../../lib/process/long-work.ts';
import type { WatchHub } from '../../mvcc/watch/watch-hub.ts';
import { BACKGROUND_SLICE_MS } from '../limits.ts';

/** While more watchers that are behind arrive, catch-up has a slice this often. */
export const ARRIVING_SLICE_INTERVAL_MS = 20;

export class CatchUpJob implements LongJob {
  readonly #hub: WatchHub;
  readonly #time: Time;
  readonly #flush: () => void;
  #isRunning = false;
  #isStopped = false;
  /** The start of the last slice, and the connections that were accepted until the last turn. */
  #startedMs: number = Number.NEGATIVE_INFINITY;
  #acceptedCount = 0;
  /** The hub's counts after the last slice. */
  #slowCount = 0;
  #replayCount = 0;
  #hasLeftWork = false;

  constructor(hub: WatchHub, time: Time, flush: () => void) {
    this.#hub = hub;
    this.#time = time;
    this.#flush = flush;
    const work = new LongWork(time, BACKGROUND_SLICE_MS);
    hub.onWork = () => {
      if (this.#isRunning) return;
      this.#isRunning = true;
      work.runLater(this);
    };
  }

  get payer(): Payer | undefined {
    return this.#hub.takeLeader();
  }

  stop(): void {
    this.#isStopped = true;
    this.#hub.onWork = undefined;
  }

  pauseMs(): number | undefined {
    const hub = this.#hub;
    const nowMs = this.#time.clock.monotonicMs();
    const leftMs = this.#startedMs + ARRIVING_SLICE_INTERVAL_MS - nowMs;
    const hasAccepted = this.#acceptedCount !== acceptedCount();
    this.#acceptedCount = acceptedCount();
    if (leftMs > 0 && hub.slowCount > this.#slowCount) {
      // More clients may be waiting to connect, and libuv accepts one in each turn.
      if (hasAccepted) return 0;
      // A client resumes its watchers one at a time, and the next can join only between slices.
      const isResuming = hub.longReplayCount > this.#replayCount && this.#hasLeftWork;
      if (isResuming && !hub.lag.hasReady) return leftMs;
    }
    this.#startedMs = nowMs;
    return undefined;
  }

  step(): boolean {
    return !this.#isStopped && this.#hub.step();
  }

  afterSlice(hasMore: boolean): void {
    this.#isRunning = hasMore;
    this.#hasLeftWork = hasMore;
    this.#slowCount = this.#hub.slowCount;
    this.#replayCount = this.#hub.longReplayCount;
    if (!this.#isStopped) this.#flush();
  }
}
