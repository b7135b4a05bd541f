// The clock by which leases expire. It pauses while this member cannot accept renewals, so a holder
// never loses a lease to the server's own outage.

import type { Clock } from '../../lib/base/clock.ts';
import { LEASE_PAUSE_AFTER_MS } from './limits.ts';

export class LeaseClock implements Clock {
  readonly #real: Clock;
  readonly #expiry: Clock;
  readonly #gapMsMax: number;
  #readMs: number;
  #pausedMs = 0;
  #isPaused = false;

  /** `expiry` may jump ahead of `real`, in tests. `setPaused` must be called every `tickMs`. */
  constructor(real: Clock, expiry: Clock, tickMs: number) {
    this.#real = real;
    this.#expiry = expiry;
    this.#gapMsMax = tickMs + LEASE_PAUSE_AFTER_MS;
    this.#readMs = real.monotonicMs();
  }

  /** Applies from the previous reading on. */
  setPaused(isPaused: boolean): void {
    this.#isPaused ||= isPaused;
    this.monotonicMs();
    this.#isPaused = isPaused;
  }

  monotonicMs(): number {
    const nowMs = this.#real.monotonicMs();
    const gapMs = nowMs - this.#readMs;
    this.#readMs = nowMs;
    // A long gap means a blocked event loop, with renewals waiting unread in the sockets.
    if (this.#isPaused || gapMs > this.#gapMsMax) this.#pausedMs += gapMs;
    return this.#expiry.monotonicMs() - this.#pausedMs;
  }

  wallMs(): number {
    return this.#expiry.wallMs();
  }
}
