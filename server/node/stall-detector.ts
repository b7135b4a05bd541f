// Detects whether this member's log is stalled and whether the others are committing without it. It
// counts ticks, so time during which the whole process was frozen is ignored.

import { LEFT_BEHIND_FACTOR } from './limits.ts';

export interface LogProgress {
  /** Identifies the oldest write that waits for the disk; 0 without one. */
  readonly unsyncedToken: number;
  readonly durableIndex: number;
  readonly committed: number;
  readonly lastIndex: number;
}

/** `leftBehind`: stalled, while a quorum of the other members commits much faster. */
export type StallState = 'healthy' | 'stalled' | 'leftBehind';

export class StallDetector {
  readonly #tickMs: number;
  readonly #stallMs: number;
  #state: StallState = 'healthy';
  #token = 0;
  #waitMs = 0;
  #lastIndex = 0;
  /** The entry whose commit is being timed. */
  #sample: { readonly index: number; ageMs: number } | undefined = undefined;
  #timed = { index: 0, ageMs: 0 };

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

  tick(progress: LogProgress): void {
    const { unsyncedToken: token, durableIndex } = progress;
    this.#waitMs = token !== 0 && token === this.#token ? this.#waitMs + this.#tickMs : 0;
    this.#token = token;
    this.#timeCommit(progress);
    const { index, ageMs } = this.#timed;
    const isOvertaken = index > durableIndex && this.#waitMs > LEFT_BEHIND_FACTOR * ageMs;
    if (this.#waitMs < this.#stallMs) this.#state = 'healthy';
    else if (this.#state !== 'leftBehind') this.#state = isOvertaken ? 'leftBehind' : 'stalled';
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
}
