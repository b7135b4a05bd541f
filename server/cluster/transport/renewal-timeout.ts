// How long a follower waits for one leader to answer renewals. The timeout is short at first, so
// that a dead connection is replaced soon, and longer while the leader is known to be slow.

import { QUICK_RENEWAL_FRACTION, SLOW_LEADER_TIMEOUT_FACTOR } from './limits.ts';

export class RenewalTimeout {
  readonly #usualMs: number;
  #isSlow = false;

  constructor(usualMs: number) {
    this.#usualMs = usualMs;
  }

  get ms(): number {
    return this.#usualMs * (this.#isSlow ? SLOW_LEADER_TIMEOUT_FACTOR : 1);
  }

  onExpired(): void {
    this.#isSlow = true;
  }

  onAnswered(tookMs: number): void {
    if (tookMs <= this.#usualMs * QUICK_RENEWAL_FRACTION) this.#isSlow = false;
  }
}
