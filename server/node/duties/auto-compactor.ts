// Decides when to auto-compact, by age (periodic) or by revision count. The node proposes the
// compaction, and only on the leader. etcd: server/etcdserver/api/v3compactor.

/** The check interval of revision-based auto-compaction. etcd: revision.go revInterval. */
const REVISION_SAMPLE_INTERVAL_MS = 300_000;

export interface AutoCompaction {
  readonly mode: 'periodic' | 'revision';
  /** periodic: milliseconds; revision: how many revisions to keep. 0 switches it off. */
  readonly retention: number;
}

const HOUR_MS = 3_600_000;
/** etcd: periodic.go retryDivisor: samples per compaction interval. */
const SAMPLES_PER_INTERVAL = 10;

/**
 * The caller samples at startup and every `sampleIntervalMs`, and reports successful compactions.
 * All members sample, so a new leader can continue where the old one stopped.
 */
export interface AutoCompactor {
  readonly sampleIntervalMs: number;
  /**
   * The revision to compact at now, or undefined. `revision` is the store's; only the leader may
   * compact.
   */
  sample(nowMs: number, revision: number, isLeader: boolean): number | undefined;
  /** The compaction last asked for is done, or was not needed any more. */
  succeeded(): void;
}

/** The compactor for a configuration, or undefined when it is off. */
export function createAutoCompactor(
  config: AutoCompaction,
  nowMs: number,
): AutoCompactor | undefined {
  if (config.retention === 0) return undefined;
  return config.mode === 'periodic'
    ? new PeriodicCompactor(config.retention, nowMs)
    : new RevisionCompactor(config.retention);
}

/**
 * Compacts at the revision that was current one retention ago.
 *
 * With a retention of 1 h, samples are taken at startup and every 6 minutes. The first compaction
 * runs after 1 h, at the first sample's revision, then hourly. With 10 h, the first runs after 10
 * h, then hourly, each keeping 10 h. A failed compaction is retried at the next sample.
 */
class PeriodicCompactor implements AutoCompactor {
  readonly sampleIntervalMs: number;
  readonly #compactIntervalMs: number;
  readonly #samplesMax: number;
  readonly #samples: number[] = [];
  /** When the last compaction that succeeded was asked for. */
  #lastSuccessMs: number;
  #waitMs: number;
  #askedMs = 0;
  #asked = 0;
  #done = 0;

  constructor(retentionMs: number, nowMs: number) {
    this.#compactIntervalMs = Math.min(retentionMs, HOUR_MS);
    this.sampleIntervalMs = this.#compactIntervalMs / SAMPLES_PER_INTERVAL;
    this.#samplesMax = Math.floor(retentionMs / this.sampleIntervalMs) + 1;
    this.#lastSuccessMs = nowMs;
    this.#waitMs = retentionMs;
  }

  sample(nowMs: number, revision: number, isLeader: boolean): number | undefined {
    this.#samples.push(revision);
    if (this.#samples.length > this.#samplesMax) this.#samples.shift();
    const [target] = this.#samples;
    // Timers are inexact, so a slightly early sample must still count.
    const waitMs = this.#waitMs - this.sampleIntervalMs / 2;
    if (!isLeader || nowMs - this.#lastSuccessMs < waitMs) return undefined;
    if (target === undefined || target === this.#done) return undefined;
    this.#waitMs = this.#compactIntervalMs;
    this.#askedMs = nowMs;
    this.#asked = target;
    return target;
  }

  succeeded(): void {
    this.#lastSuccessMs = this.#askedMs;
    this.#done = this.#asked;
  }
}

/** Keeps the newest `retention` revisions, checking every five minutes. */
class RevisionCompactor implements AutoCompactor {
  readonly sampleIntervalMs: number = REVISION_SAMPLE_INTERVAL_MS;
  readonly #retention: number;
  #asked = 0;
  #done = 0;

  constructor(retention: number) {
    this.#retention = retention;
  }

  sample(_nowMs: number, revision: number, isLeader: boolean): number | undefined {
    const target = revision - this.#retention;
    if (!isLeader || target <= 0 || target === this.#done) return undefined;
    this.#asked = target;
    return target;
  }

  succeeded(): void {
    this.#done = this.#asked;
  }
}
