// Says how far a long piece of work is and how long the rest will take, at intervals.

import { formatDurationNs } from './duration.ts';

/** Work that takes less reports no progress. */
const PROGRESS_INTERVAL_MS = 10_000;

/** The fields of a log line. */
export type ProgressReport = { readonly percent: number; readonly 'time-left': string };

export class Progress {
  readonly #startMs: number;
  #dueMs: number;

  constructor(nowMs: number) {
    this.#startMs = nowMs;
    this.#dueMs = nowMs + PROGRESS_INTERVAL_MS;
  }

  /** `part` is done, from 0 to 1. Returns undefined unless a report is due. */
  report(part: number, nowMs: number): ProgressReport | undefined {
    if (nowMs < this.#dueMs || !(part > 0 && part < 1)) return undefined;
    this.#dueMs = nowMs + PROGRESS_INTERVAL_MS;
    const leftSeconds = Math.ceil(((nowMs - this.#startMs) * (1 - part)) / part / 1000);
    return { percent: Math.floor(100 * part), 'time-left': formatDurationNs(leftSeconds * 1e9) };
  }
}
