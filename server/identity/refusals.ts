// Paces a client that keeps sending a token that was refused, as APISIX does without any pause. It
// goes by the token, since such a client may connect anew each time, and a connection of a proxy
// also carries the calls of others.

import {
  REFUSAL_DELAY_FRACTION,
  REFUSAL_DELAY_MS_MAX,
  REFUSAL_RUN_GAP_MS,
  REFUSALS_UNPACED,
  REFUSED_TOKEN_LENGTH_MAX,
  REFUSED_TOKENS_MAX,
} from './limits.ts';

interface Run {
  readonly sinceMs: number;
  readonly lastMs: number;
  readonly count: number;
}

export class Refusals {
  readonly #nowMs: () => number;
  /** In the order of their last refusals. */
  readonly #runs: Map<string, Run> = new Map();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  noteRefused(token: string): void {
    if (token.length > REFUSED_TOKEN_LENGTH_MAX) return;
    const lastMs = this.#nowMs();
    const { sinceMs = lastMs, count = 0 } = this.#runOf(token) ?? {};
    this.#runs.delete(token);
    this.#runs.set(token, { sinceMs, lastMs, count: count + 1 });
    const [oldest = ''] = this.#runs.keys();
    if (this.#runs.size > REFUSED_TOKENS_MAX) this.#runs.delete(oldest);
  }

  noteAccepted(token: string): void {
    if (this.#runs.size > 0) this.#runs.delete(token);
  }

  /**
   * How long a call with this token waits. It grows with the run, so that the many calls that a
   * busy client has under way when its token ends wait less than its next login takes. The refusal
   * still arrives before the deadline, or the client would never log in.
   */
  delayMsOf(token: string, deadlineMs: number): number {
    const run = this.#runs.size === 0 ? undefined : this.#runOf(token);
    if (run === undefined || run.count < REFUSALS_UNPACED) return 0;
    const spanMs = Math.min(run.lastMs - run.sinceMs, deadlineMs - this.#nowMs());
    return Math.min(REFUSAL_DELAY_MS_MAX, REFUSAL_DELAY_FRACTION * spanMs);
  }

  #runOf(token: string): Run | undefined {
    const run = this.#runs.get(token);
    return run !== undefined && this.#nowMs() - run.lastMs <= REFUSAL_RUN_GAP_MS ? run : undefined;
  }
}
