// How long a follower waits for one leader to answer renewals. The timeout is short at first, so
// that a dead connection is replaced soon, and longer while the leader is known to be slow.

/**
 * A leader that has let a connection time out gets this many times as long on the next. If it is
 * only slow, each retry would otherwise be dropped before its answer too.
 */
const SLOW_LEADER_TIMEOUT_FACTOR = 3;

/** An answer within this share of the usual timeout shows that the leader is no longer slow. */
const QUICK_RENEWAL_FRACTION = 0.25;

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
