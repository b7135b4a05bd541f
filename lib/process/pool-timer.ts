// Times a system call on the thread pool, without the wait for the event loop that follows it.
// Node does not tell when such a call returned. But the loop collects finished calls once per turn,
// so a call that a turn did not collect was still running when that turn polled. The result is
// exact if the loop was waiting when the call returned, and otherwise up to two turns too short.

import { performance } from 'node:perf_hooks';
import { setImmediate } from './real-timers.ts';

const { nodeTiming } = performance;

/** Times one call at a time. */
export class PoolTimer {
  #startMs = 0;
  /** The call is known to have been running at this time. */
  #runningMs = 0;
  /** The clock and the loop's total idle time, both read before the latest poll. */
  #markMs = 0;
  #idleMs = 0;
  #isTiming = false;
  #isPlanned = false;

  start(): void {
    this.#isTiming = true;
    this.#mark(nodeTiming.idleTime);
    this.#startMs = this.#markMs;
    this.#runningMs = this.#markMs;
  }

  /** To be called from the call's callback. Returns milliseconds. */
  stop(): number {
    this.#isTiming = false;
    const hasWaited = nodeTiming.idleTime > this.#idleMs;
    return (hasWaited ? performance.now() : this.#runningMs) - this.#startMs;
  }

  #mark(idleMs: number): void {
    this.#markMs = performance.now();
    this.#idleMs = idleMs;
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    // Unreferenced, it runs after the next poll but does not keep that poll from waiting.
    setImmediate(this.#onTurn).unref();
  }

  readonly #onTurn = (): void => {
    this.#isPlanned = false;
    if (!this.#isTiming) return;
    const idleMs = nodeTiming.idleTime;
    this.#runningMs = this.#markMs + idleMs - this.#idleMs;
    this.#mark(idleMs);
  };
}
