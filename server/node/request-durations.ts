// Records request and read durations in etcd's two histograms. A turn's responses are sent
// together, so they share one clock reading. etcd: server/etcdserver/metrics.go,
// server/etcdserver/txn/metrics.go.

import type { Clock } from '../../lib/base/clock.ts';
import { exponentialBounds, type Histogram, type MetricRegistry } from '../../lib/base/metrics.ts';
import type { Command } from '../apply/command.ts';

/** The request's type label. Reads that bypass the log have their own. */
export type RequestKind = Command['kind'] | 'readonlyTxn';

/** etcd's buckets: 1 ms doubling 14 times for requests, 0.1 ms doubling 20 times for reads. */
const REQUEST_BOUNDS = exponentialBounds(0.001, 2, 14);
const RANGE_BOUNDS = exponentialBounds(0.0001, 2, 20);

type Outcome = 'true' | 'false';

export class RequestDurations {
  readonly #registry: MetricRegistry;
  readonly #succeeded: Map<RequestKind, Histogram> = new Map();
  readonly #failed: Map<RequestKind, Histogram> = new Map();
  #rangesSucceeded: Histogram | undefined = undefined;
  #rangesFailed: Histogram | undefined = undefined;
  /** The histogram and start time of each response in this turn. */
  readonly #answers: Histogram[] = [];
  readonly #answersSinceMs: number[] = [];
  /** Small ranges of this turn, executed one after the other from `#rangesFromMs` on. */
  #rangeCount = 0;
  #failedRangeCount = 0;
  #rangesFromMs = 0;

  constructor(registry: MetricRegistry) {
    this.#registry = registry;
  }

  /** Records a response in this turn. Unlike in etcd, a timeout counts as a failure. */
  answered(kind: RequestKind, success: boolean, sinceMs: number): void {
    this.#answers.push(this.#requests(kind, success));
    this.#answersSinceMs.push(sinceMs);
  }

  /** Called before each small range. Only the first of a turn reads the clock. */
  beginRange(clock: Clock): void {
    if (this.#rangeCount === 0) this.#rangesFromMs = clock.monotonicMs();
  }

  /** Called after each small range. `sinceMs` is the request's start time. */
  endRange(success: boolean, sinceMs: number): void {
    this.#rangeCount++;
    if (!success) this.#failedRangeCount++;
    this.answered('range', success, sinceMs);
  }

  /** When the small ranges of this turn began. */
  get rangesFromMs(): number {
    return this.#rangesFromMs;
  }

  get hasAnswers(): boolean {
    return this.#answers.length > 0;
  }

  /** Called as this turn's responses are sent. */
  endTurn(nowMs: number): void {
    for (let i = 0; i < this.#answers.length; i++) {
      const sinceMs = this.#answersSinceMs[i] as number;
      (this.#answers[i] as Histogram).observe((nowMs - sinceMs) / 1000);
    }
    this.#answers.length = 0;
    this.#answersSinceMs.length = 0;
    if (this.#rangeCount > 0) this.#shareTurn(nowMs);
  }

  /** Records an individually timed request. */
  request(kind: RequestKind, success: boolean, ms: number): void {
    this.#requests(kind, success).observe(ms / 1000);
  }

  /** Records an individually timed read. */
  range(success: boolean, ms: number): void {
    this.#ranges(success).observe(ms / 1000);
  }

  /** Divides the elapsed time evenly among the turn's ranges. */
  #shareTurn(nowMs: number): void {
    const eachMs = (nowMs - this.#rangesFromMs) / this.#rangeCount;
    for (let i = 0; i < this.#rangeCount; i++) this.range(i >= this.#failedRangeCount, eachMs);
    this.#rangeCount = 0;
    this.#failedRangeCount = 0;
  }

  #requests(kind: RequestKind, success: boolean): Histogram {
    const known = success ? this.#succeeded : this.#failed;
    let series = known.get(kind);
    if (series === undefined) {
      const type = kind.charAt(0).toUpperCase() + kind.slice(1);
      series = this.#registry.histogram(
        'etcd_server_request_duration_seconds',
        'Duration of requests by type.',
        REQUEST_BOUNDS,
        { type, success: success ? 'true' : 'false' },
      );
      known.set(kind, series);
    }
    return series;
  }

  /** As with requests, a series exists from its first observation on. */
  #ranges(success: boolean): Histogram {
    if (success) {
      this.#rangesSucceeded ??= this.#rangeSeries('true');
      return this.#rangesSucceeded;
    }
    this.#rangesFailed ??= this.#rangeSeries('false');
    return this.#rangesFailed;
  }

  #rangeSeries(success: Outcome): Histogram {
    return this.#registry.histogram(
      'etcd_server_range_duration_seconds',
      'Duration of reading ranges from the store.',
      RANGE_BOUNDS,
      { success },
    );
  }
}
