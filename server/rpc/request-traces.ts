// Logs etcd's `trace` line for a slow key-value request, which says where its time went.
// etcd: pkg/traceutil/trace.go.

import type { Clock } from '../../lib/base/clock.ts';
import { formatDurationNs } from '../../lib/base/duration.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { EntryTimes } from '../node/entry-times.ts';
import type { CallTimes, UnaryCall } from './grpc/types.ts';
import { TRACE_INTERVAL_MS, TRACE_MS_MIN } from './limits.ts';

const PHASES = ['queue', 'agreement', 'disk', 'apply', 'response'] as const;

type Phase = (typeof PHASES)[number];

export class RequestTraces {
  readonly thresholdMs: number;
  readonly #entries: EntryTimes;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By longest phase, so that the many requests that wait do not hide the one that works. */
  readonly #logged: Map<Phase, { atMs: number; tookMs: number; skipped: number }> = new Map();

  constructor(warningMs: number, entries: EntryTimes, clock: Clock, logger: Logger) {
    this.thresholdMs = Math.max(warningMs, TRACE_MS_MIN);
    this.#entries = entries;
    this.#clock = clock;
    this.#logger = logger;
  }

  trace({ content, startedMs, peer }: UnaryCall, endMs: number): void {
    // For a request that never reached the store, the cause is unknown.
    if (content === undefined || content.times.applyMs === 0) return;
    const phases = this.#phasesOf(content.times, startedMs, endMs);
    const longest = PHASES.reduce((a, b) => (phases[b] > phases[a] ? b : a));
    const last = this.#logged.get(longest);
    const tookMs = endMs - startedMs;
    // A much longer request is probably what delayed the last one. Doubling bounds these lines.
    if (last !== undefined && endMs - last.atMs < TRACE_INTERVAL_MS && tookMs < 2 * last.tookMs) {
      last.skipped++;
      return;
    }
    this.#logged.set(longest, { atMs: endMs, tookMs, skipped: 0 });
    const { operation, detail } = content.subject();
    const fields = Object.entries(detail);
    const steps = PHASES.filter((phase) => phases[phase] >= 1).map(
      (phase) => `'${phase}'  (duration: ${durationText(phases[phase])})`,
    );
    const wallMs = this.#clock.wallMs();
    this.#logger.info('trace', {
      trace_id: Math.floor(Math.random() * 2 ** 31),
      operation,
      // etcd has the keys in `detail`, which reports of the kubectl plugin up to 0.5.0 would show.
      request: fieldsText(fields.filter(([, value]) => typeof value === 'string')),
      detail: fieldsText(fields.filter(([, value]) => typeof value !== 'string')),
      duration: durationText(tookMs),
      start: new Date(wallMs - tookMs).toISOString(),
      end: new Date(wallMs).toISOString(),
      steps,
      step_count: steps.length,
      longest,
      remote: peer.remoteAddress,
      skipped: last?.skipped ?? 0,
    });
  }

  /** The phases add up to the duration. Time in which the disk and the peers both work is `disk`. */
  #phasesOf(times: CallTimes, startMs: number, endMs: number): Record<Phase, number> {
    const { applyMs, entryIndex } = times;
    const askedMs = times.askedMs || applyMs;
    const appliedMs = times.appliedMs || endMs;
    const waits = this.#entries.waitsOf(entryIndex, applyMs);
    const raftMs = applyMs - askedMs;
    const disk = Math.min(waits.diskMs, raftMs);
    const queueMs = Math.min(waits.queueMs, raftMs - disk);
    return {
      queue: askedMs - startMs + queueMs,
      agreement: raftMs - disk - queueMs,
      disk,
      apply: appliedMs - applyMs,
      response: endMs - appliedMs,
    };
  }
}

function fieldsText(fields: readonly (readonly [name: string, value: unknown])[]): string {
  return `{${fields.map(([name, value]) => `${name}:${value}; `).join('')}}`;
}

function durationText(ms: number): string {
  return formatDurationNs(1000 * Math.round(1000 * ms));
}
