// Computes what a client saw of a period of writes and their watch events.

import { LatencyHistogram } from '../load/latency-histogram.ts';

export interface Write {
  /** The planned time. Latency and the delay of the event count from it. */
  readonly dueMs: number;
  acknowledgedMs?: number;
  eventMs?: number;
  error?: string;
}

export interface WriteFigures {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly eventP99Ms: number;
  /** The longest time in which no write succeeded. */
  readonly pauseMs: number;
  readonly failedCount: number;
  /** Writes that succeeded, and whose event never came. */
  readonly missedCount: number;
  readonly endedWatchCount: number;
  /** Describes the failures, if there are any. */
  readonly problem: string | undefined;
}

export function figuresOf(writes: readonly Write[], endedWatchCount: number): WriteFigures {
  const [latencies, delays] = [new LatencyHistogram(), new LatencyHistogram()];
  for (const { dueMs, acknowledgedMs, eventMs } of writes) {
    if (acknowledgedMs !== undefined) latencies.add(1000 * (acknowledgedMs - dueMs));
    if (eventMs !== undefined) delays.add(1000 * (eventMs - dueMs));
  }
  const failed = writes.filter(({ acknowledgedMs }) => acknowledgedMs === undefined);
  const missedCount = writes.filter(lacksEvent).length;
  const problems = [
    ...(missedCount > 0 ? [`missed events: ${missedCount}`] : []),
    ...(endedWatchCount > 0 ? [`ended watches: ${endedWatchCount}`] : []),
    ...(failed.length > 0 ? [`failed writes: ${failed.length}, first ${failed[0]?.error}`] : []),
  ];
  return {
    p50Ms: latencies.percentileUs(0.5) / 1000,
    p99Ms: latencies.percentileUs(0.99) / 1000,
    eventP99Ms: delays.percentileUs(0.99) / 1000,
    pauseMs: longestPauseMs(writes),
    failedCount: failed.length,
    missedCount,
    endedWatchCount,
    problem: problems.length === 0 ? undefined : problems.join('; '),
  };
}

export function lacksEvent({ acknowledgedMs, eventMs }: Write): boolean {
  return acknowledgedMs !== undefined && eventMs === undefined;
}

/** The ends of the period count too, or writes that never resume would show no pause. */
function longestPauseMs(writes: readonly Write[]): number {
  const times = [
    ...[writes[0]?.dueMs ?? 0, writes.at(-1)?.dueMs ?? 0],
    ...writes.flatMap(({ acknowledgedMs }) => acknowledgedMs ?? []),
  ].sort((a, b) => a - b);
  return times.reduce((longest, ms, i) => Math.max(longest, ms - (times[i - 1] ?? ms)), 0);
}
