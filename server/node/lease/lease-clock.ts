// The time by which leases expire. Countdowns never stop, but their expiry is deferred while this
// member cannot take renewals, and briefly afterwards. A holder therefore does not lose a lease to
// the server's own outage, and outages do not add up: a dead lease outlasts at most one of them.

import type { Clock } from '../../../lib/base/clock.ts';
import { LEASE_PAUSE_AFTER_MS } from '../limits.ts';

/** After a pause, holders get up to this long to renew. gRPC reconnects after a second. */
export const LEASE_GRACE_MS_MAX = 2000;

export interface LeaseTime {
  /** The time from which countdowns run. */
  monotonicMs(): number;
  /** Only leases that ran out by this time have expired. It never decreases. */
  cutoffMs(): number;
}

/** A time in which no renewal could be taken. */
interface Pause {
  /** The last reading of the expiry clock before it. */
  readonly cutoffMs: number;
  readonly startMs: number;
  endMs: number;
}

export class LeaseClock implements LeaseTime {
  readonly #real: Clock;
  readonly #expiry: Clock;
  readonly #gapMsMax: number;
  #readMs: number;
  #expiryMs: number;
  #isPaused = false;
  /** The pauses that still defer expiry, oldest first. */
  #pauses: Pause[] = [];

  /** `expiry` may jump ahead of `real`, in tests. `setPaused` must be called every `tickMs`. */
  constructor(real: Clock, expiry: Clock, tickMs: number) {
    this.#real = real;
    this.#expiry = expiry;
    this.#gapMsMax = tickMs + LEASE_PAUSE_AFTER_MS;
    this.#readMs = real.monotonicMs();
    this.#expiryMs = expiry.monotonicMs();
  }

  setPaused(isPaused: boolean): void {
    this.monotonicMs();
    if (isPaused && !this.#isPaused) this.#begin(this.#readMs);
    this.#isPaused = isPaused;
  }

  /** Ends the grace that follows a pause. */
  endGrace(): void {
    this.monotonicMs();
    this.#pauses = this.#isPaused ? this.#pauses.slice(-1) : [];
  }

  monotonicMs(): number {
    const nowMs = this.#real.monotonicMs();
    const current = this.#isPaused ? this.#pauses.at(-1) : undefined;
    if (current !== undefined) current.endMs = nowMs;
    // A long gap means a blocked event loop, with renewals waiting unread in the sockets.
    else if (nowMs - this.#readMs > this.#gapMsMax) this.#begin(nowMs);
    while (this.#pauses[0] !== undefined && isOver(this.#pauses[0], nowMs)) this.#pauses.shift();
    this.#readMs = nowMs;
    this.#expiryMs = this.#expiry.monotonicMs();
    return this.#expiryMs;
  }

  cutoffMs(): number {
    const nowMs = this.monotonicMs();
    return this.#pauses[0]?.cutoffMs ?? nowMs;
  }

  #begin(endMs: number): void {
    this.#pauses.push({ cutoffMs: this.#expiryMs, startMs: this.#readMs, endMs });
  }
}

/** Holders get as long as the pause took to reconnect and renew, up to a limit. */
function isOver({ startMs, endMs }: Pause, nowMs: number): boolean {
  return nowMs - endMs > Math.min(endMs - startMs, LEASE_GRACE_MS_MAX);
}
