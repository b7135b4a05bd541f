// Tells how the watchers that were current cope with the writes, so that writes can be paced
// (server/node/write-pacer.ts). A watcher that began in the past counts once it has caught up.

export interface LagReport {
  /** The revisions by which watchers that are still behind have advanced, on average. */
  readonly advance: number;
  /** Events have waited for the member to write them to a socket. */
  readonly isPostponed: boolean;
}

export class WatchLag {
  #isPressed = false;
  #isPostponed = false;
  /** Watchers that fell behind and wait for a catch-up step, and their peak in this period. */
  #readyCount = 0;
  #readyCountMax = 0;
  /** Revisions by which they have advanced in total, without reaching the store's. */
  #advance = 0;

  /** True if anything was noted in this period. */
  get isPressed(): boolean {
    return this.#isPressed;
  }

  get hasReady(): boolean {
    return this.#readyCount > 0;
  }

  noteFullStream(): void {
    this.#isPressed = true;
  }

  countReady(change: 1 | -1): void {
    this.#readyCount += change;
    this.#readyCountMax = Math.max(this.#readyCountMax, this.#readyCount);
  }

  noteAdvance(revisions: number): void {
    this.#isPressed = true;
    this.#advance += revisions;
  }

  /** A client has room for its queued events, but the turn has no more time for its socket. */
  readonly notePostponed = (): void => {
    this.#isPressed = true;
    this.#isPostponed = true;
  };

  /** Reports on the period since the last call. */
  take(): LagReport {
    const advance = this.#advance / Math.max(1, this.#readyCountMax);
    const report = { advance, isPostponed: this.#isPostponed };
    this.#isPressed = false;
    this.#isPostponed = false;
    this.#advance = 0;
    this.#readyCountMax = this.#readyCount;
    return report;
  }
}
