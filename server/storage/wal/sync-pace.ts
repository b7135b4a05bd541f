// Chooses whether an fsync runs on the thread pool or blocks the event loop. The pool costs two
// thread switches: half of a lone client's latency on a 0.1 ms disk, and possibly a scheduler time
// slice each on a busy machine. Blocking avoids them but stops all other work, so it is used only
// on fast disks.
//
// Only fsyncs on the loop are measured, since pool timings include scheduling delays.

/**
 * A disk with slower typical fsyncs is synced only on the thread pool. Its two thread switches take
 * 0.05 ms on an idle machine, and a sixth of a lone write's processor time on a busy virtual one.
 * This blocks the loop no longer than a slice of a compaction does.
 */
export const LOOP_SYNC_MS_MAX: number = 2;

/**
 * On a slower disk, one in this many lone fsyncs still runs on the loop, to measure the disk again.
 */
export const LOOP_SYNC_PROBE_EVERY: number = 256;

/** Weight of the newest sync: two slow ones in a row, or one in a few, end syncing on the loop. */
const NEWEST_WEIGHT = 1 / 8;

/**
 * One very slow sync counts as this many times the limit, so that a single hiccup does not decide.
 */
const OUTLIER_FACTOR = 4;

export class SyncPace {
  #typicalMs = 0;
  #refusedCount = 0;

  /**
   * True if the next lone fsync should run on the loop, because the disk is fast or is due to be
   * measured again.
   */
  shouldBlock(): boolean {
    if (this.#typicalMs <= LOOP_SYNC_MS_MAX) return true;
    this.#refusedCount = (this.#refusedCount + 1) % LOOP_SYNC_PROBE_EVERY;
    return this.#refusedCount === 0;
  }

  /** How long a sync on the loop took. */
  record(tookMs: number): void {
    const counted = Math.min(tookMs, LOOP_SYNC_MS_MAX * OUTLIER_FACTOR);
    this.#typicalMs += (counted - this.#typicalMs) * NEWEST_WEIGHT;
  }
}
