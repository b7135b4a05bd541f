// Samples repeated log messages: in each second the first hundred are written, then every
// hundredth. etcd: the sampling of its zap configuration.

/**
 * Of identical messages in one second, the first hundred are written, then every hundredth. etcd:
 * zap's sampling.
 */
const LOG_LINES_PER_SECOND = 100;

/** Distinct messages that the sampler tracks. Further ones share one counter. */
const LOG_MESSAGES_COUNTED_MAX = 4096;

/** Counts messages by second. Lines of different levels with one text are counted together. */
export class LogSampler {
  readonly #counts: Map<string, number> = new Map();
  #second = 0;

  /** True when the line is to be written. */
  admit(message: string, nowMs: number): boolean {
    const second = Math.floor(nowMs / 1000);
    if (second !== this.#second) {
      this.#second = second;
      this.#counts.clear();
    }
    const full = this.#counts.size >= LOG_MESSAGES_COUNTED_MAX && !this.#counts.has(message);
    const key = full ? '' : message;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count <= LOG_LINES_PER_SECOND || count % LOG_LINES_PER_SECOND === 0;
  }
}
