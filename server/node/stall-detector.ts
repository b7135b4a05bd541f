// Detects whether this member's log is stalled or slow, and whether the others are committing
// without it. It counts ticks, so time during which the whole process was frozen is ignored.

/**
 * A stalled member is left behind when it has waited this many times as long as the others need to
 * commit. Equally slow disks differ by a factor of two at most, through the phase of their syncs.
 */
const LEFT_BEHIND_FACTOR = 3;

/**
 * A disk that ends a stall within this time is slow, not hung: a request that waits for two such
 * syncs is still answered. For SLOW_SYNC_MEMORY_MS its syncs may then take this long.
 */
const SLOW_SYNC_MS_MAX = 3500;
const SLOW_SYNC_MEMORY_MS = 5 * 60_000;

/**
 * A member lags if its disk gets an entry this long after the commit, and this many times as long
 * as the commit took. It is slow after lagging for SLOW_MS, which a burst of writes does not cause.
 */
const SLOW_LAG_MS_MIN = 200;
const SLOW_LAG_FACTOR = 2;
const SLOW_MS = 15_000;

export interface LogProgress {
  /** Identifies the oldest write that waits for the disk; 0 without one. */
  readonly unsyncedToken: number;
  readonly durableIndex: number;
  readonly committed: number;
  readonly lastIndex: number;
}

/** `leftBehind`: stalled, while a quorum of the other members commits much faster. */
export type StallState = 'healthy' | 'stalled' | 'leftBehind';

/** An entry, and how long it has been observed. */
interface Sample {
  readonly index: number;
  ageMs: number;
}

export class StallDetector {
  readonly #tickMs: number;
  readonly #stallMs: number;
  #state: StallState = 'healthy';
  #token = 0;
  #waitMs = 0;
  #lastIndex = 0;
  #committed = 0;
  /** The entry whose commit is being timed. */
  #sample: Sample | undefined = undefined;
  #timed: Sample = { index: 0, ageMs: 0 };
  /** An entry that is committed, but not yet on this member's disk. */
  #lagging: Sample | undefined = undefined;
  /** Grows while this member lags far behind the commits, and shrinks while it keeps up. */
  #slowMs = 0;
  /** For this long the disk is known to finish long syncs, so they do not count as stalls. */
  #patienceMs = 0;
  #isOvertaken = false;

  constructor(tickMs: number, stallMs: number) {
    this.#tickMs = tickMs;
    this.#stallMs = stallMs;
  }

  get state(): StallState {
    return this.#state;
  }

  /** How long the log has made no progress. */
  get waitMs(): number {
    return this.#waitMs;
  }

  /** The current sync has taken as long as a stall. */
  get isWaiting(): boolean {
    return this.#waitMs >= this.#stallMs;
  }

  /** It is waiting, and the others have committed much faster meanwhile. */
  get isOvertaken(): boolean {
    return this.#isOvertaken;
  }

  /** The disk responds, but has long been much slower than those of a quorum. */
  get isSlow(): boolean {
    return this.#slowMs >= SLOW_MS;
  }

  tick(progress: LogProgress): void {
    this.#timeSync(progress);
    this.#timeCommit(progress);
    this.#timeLag(progress);
    const { index, ageMs } = this.#timed;
    const isBehind = index > progress.durableIndex && this.#waitMs > LEFT_BEHIND_FACTOR * ageMs;
    this.#isOvertaken = this.isWaiting && (this.#isOvertaken || isBehind);
    const isTolerated = this.#patienceMs > 0 && this.#waitMs < SLOW_SYNC_MS_MAX;
    if (!this.isWaiting || isTolerated) this.#state = 'healthy';
    else this.#state = this.#isOvertaken ? 'leftBehind' : 'stalled';
  }

  #timeSync({ unsyncedToken: token }: LogProgress): void {
    if (token !== 0 && token === this.#token) this.#waitMs += this.#tickMs;
    else {
      if (this.isWaiting && this.#waitMs < SLOW_SYNC_MS_MAX) this.#patienceMs = SLOW_SYNC_MEMORY_MS;
      this.#waitMs = 0;
    }
    this.#token = token;
    this.#patienceMs = Math.max(0, this.#patienceMs - this.#tickMs);
  }

  #timeCommit({ committed, lastIndex }: LogProgress): void {
    // Only an entry that is new since the last tick has a known age.
    if (lastIndex > this.#lastIndex) this.#sample ??= { index: lastIndex, ageMs: 0 };
    else if (lastIndex < this.#lastIndex) this.#sample = undefined;
    this.#lastIndex = lastIndex;
    const sample = this.#sample;
    if (sample === undefined) return;
    sample.ageMs += this.#tickMs;
    if (committed < sample.index) return;
    this.#timed = sample;
    this.#sample = undefined;
  }

  #timeLag({ committed, durableIndex }: LogProgress): void {
    const lagging = this.#lagging;
    // Without writes there is no evidence, and the verdict fades.
    let changeMs = committed > this.#committed ? -this.#tickMs : -this.#tickMs / 10;
    this.#committed = committed;
    if (lagging !== undefined) {
      lagging.ageMs += this.#tickMs;
      if (durableIndex < lagging.index) return;
      const slowFromMs = Math.max(SLOW_LAG_MS_MIN, SLOW_LAG_FACTOR * this.#timed.ageMs);
      // One hang is not a slow disk.
      const spanMs = Math.min(lagging.ageMs, SLOW_SYNC_MS_MAX);
      changeMs = lagging.ageMs >= slowFromMs ? spanMs : -spanMs;
    }
    this.#slowMs = Math.min(Math.max(0, this.#slowMs + changeMs), 2 * SLOW_MS);
    this.#lagging = committed > durableIndex ? { index: committed, ageMs: 0 } : undefined;
  }
}
