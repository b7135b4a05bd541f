// Paces a learner that is catching up on a long log. At full speed it would load its leader, and a
// possibly shared disk and CPU, for seconds at the expense of writers. After reading and writing
// each slice, it therefore pauses for as long as that took.
//
//   first byte          slice full            slice durable         read on
//      |---- reading -------|------ writing -------|------ resting -----|
//      |                 took() says so      settled() says for how long
//
// A slowly arriving log is not throttled. Total pause time is bounded, so the learner catches up
// even if writes exceed its paced rate. This class only decides; the stream reader pauses.

/**
 * A learner that is catching up pauses after this many bytes: a few milliseconds of work, which
 * bounds the delay for writers.
 */
export const CATCH_UP_SLICE_BYTES: number = 512 * 1024;

/** A slice that takes longer to arrive (under 5 MB/s) needs no throttling. */
export const CATCH_UP_FILL_MS_MAX = 100;

/** The longest pause, so that pacing does not prolong a join too much on a slow machine. */
export const CATCH_UP_PAUSE_MS_MAX = 50;

/** Total pause time per stream. A join takes at most this much longer. */
export const CATCH_UP_PAUSES_MS_MAX = 60_000;

export class CatchUpPace {
  #sliceBytes = 0;
  #sliceStartMs = 0;
  /** The slice's last index, while waiting for it to become durable. */
  #awaitedIndex: number | undefined = undefined;
  #durableIndex = 0;
  #pausedMs = 0;

  /**
   * Records received bytes ending at entry `lastIndex`. Returns true if reading must pause until
   * `settled`.
   */
  took(sizeBytes: number, lastIndex: number, nowMs: number): boolean {
    if (this.#sliceBytes === 0 || nowMs - this.#sliceStartMs > CATCH_UP_FILL_MS_MAX) {
      this.#sliceBytes = 0;
      this.#sliceStartMs = nowMs;
    }
    this.#sliceBytes += sizeBytes;
    // In the middle of a message there may be nothing to wait for.
    if (this.#sliceBytes < CATCH_UP_SLICE_BYTES || lastIndex <= this.#durableIndex) return false;
    if (this.#pausedMs >= CATCH_UP_PAUSES_MS_MAX) return false;
    this.#awaitedIndex = lastIndex;
    return true;
  }

  /**
   * Records that the log is durable up to `index`. Returns the pause length if that completes the
   * slice.
   */
  settled(index: number, nowMs: number): number | undefined {
    this.#durableIndex = index;
    if (this.#awaitedIndex === undefined || index < this.#awaitedIndex) return undefined;
    const pauseMs = Math.min(nowMs - this.#sliceStartMs, CATCH_UP_PAUSE_MS_MAX);
    this.#pausedMs += pauseMs;
    this.reset();
    return pauseMs;
  }

  /** Stops waiting, because the stream ended or no acknowledgement came. */
  reset(): void {
    this.#sliceBytes = 0;
    this.#awaitedIndex = undefined;
  }
}
