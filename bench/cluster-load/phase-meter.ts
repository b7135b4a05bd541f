// Collects the latencies and failures of each phase. An operation belongs to the phase in which it
// was due, so a backlog counts against the phase that caused it.

import { LatencyHistogram } from '../load/latency-histogram.ts';

/**
 * `lists` are consistent lists, which wait until a watch has reached the store's revision. `events`
 * count from the start of their write, and `lags` from its answer.
 */
export type Operation = 'writes' | 'reads' | 'events' | 'lags' | 'lists';

export class Phase {
  readonly name: string;
  readonly startMs: number = performance.now();
  readonly latencies: Readonly<Record<Operation, LatencyHistogram>> = {
    writes: new LatencyHistogram(),
    reads: new LatencyHistogram(),
    events: new LatencyHistogram(),
    lags: new LatencyHistogram(),
    lists: new LatencyHistogram(),
  };
  failedCalls = 0;
  failedLists = 0;
  endedWatches = 0;

  constructor(name: string) {
    this.name = name;
  }

  percentileMs(operation: Operation, share: number): number {
    return this.latencies[operation].percentileUs(share) / 1000;
  }
}

export class PhaseMeter {
  /** Takes the operations from before the first phase. */
  readonly #setUp: Phase = new Phase('set-up');
  readonly #phases: Phase[] = [];
  /** By revision; 0 while its write has no answer. */
  #answersMs: Float64Array = new Float64Array(0);

  begin(name: string): Phase {
    const phase = new Phase(name);
    this.#phases.push(phase);
    return phase;
  }

  phaseAt(dueMs: number): Phase {
    return this.#phases.findLast(({ startMs }) => startMs <= dueMs) ?? this.#setUp;
  }

  complete(operation: Operation, dueMs: number): void {
    this.phaseAt(dueMs).latencies[operation].add(1000 * (performance.now() - dueMs));
  }

  noteAnswer(revision: number): void {
    if (revision >= this.#answersMs.length) {
      const longer = new Float64Array(2 * revision + 1);
      longer.set(this.#answersMs);
      this.#answersMs = longer;
    }
    this.#answersMs[revision] = performance.now();
  }

  completeEvent(revision: number, dueMs: number): void {
    const nowMs = performance.now();
    const { events, lags } = this.phaseAt(dueMs).latencies;
    events.add(1000 * (nowMs - dueMs));
    lags.add(1000 * (nowMs - (this.#answersMs[revision] || nowMs)));
  }
}
