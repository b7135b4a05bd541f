// Logs etcd's `trace` line for a slow request, which says where its time went, and for whatever
// else holds up the applying of entries.
// etcd: pkg/traceutil/trace.go.

import type { Clock } from '../../lib/base/clock.ts';
import { formatDurationNs } from '../../lib/base/duration.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { EntryTimes } from '../node/entry-times.ts';
import type { SlowApply } from '../node/slow-requests.ts';
import type { CallSubject, CallTimes, UnaryCall } from './grpc/types.ts';
import { traceSubjectOf } from './kv-stats.ts';

/** etcd: v3_server.go traceThreshold. */
const TRACE_MS_MIN = 100;

/** One trace in this time for each phase: a slow member must not also flood its log. */
const TRACE_INTERVAL_MS = 1000;

/** Less work than this delays nobody, so twice as much is no reason for another trace. */
const TRACED_WORK_MS_MIN = 5;

const PHASES = ['queue', 'agreement', 'disk', 'apply', 'response'] as const;

type Phase = (typeof PHASES)[number];

/** The longest phase of a call, or `entry` for the line of an entry without a call. */
type LineKind = Phase | 'entry';

interface Trace {
  readonly phases: Readonly<Record<Phase, number>>;
  readonly tookMs: number;
  readonly workMs: number;
  readonly remote: string;
  subject(): CallSubject;
}

/** The last line of a kind, and the highest figures of the lines in its second. */
interface Logged {
  readonly atMs: number;
  readonly tookMs: number;
  readonly workMs: number;
  skipped: number;
}

export class RequestTraces {
  readonly thresholdMs: number;
  readonly #entries: EntryTimes;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By kind, so that the many requests that wait do not hide the one that works. */
  readonly #logged: Map<LineKind, Logged> = new Map();
  /** The entry of the last write that has a line. */
  #loggedIndex = 0;

  constructor(warningMs: number, entries: EntryTimes, clock: Clock, logger: Logger) {
    this.thresholdMs = Math.max(warningMs, TRACE_MS_MIN);
    this.#entries = entries;
    this.#clock = clock;
    this.#logger = logger;
  }

  trace({ content, startedMs, peer, workMs }: UnaryCall, endMs: number): void {
    // For a request that never reached the store, the cause is unknown.
    if (content === undefined || content.times.applyMs === 0) return;
    const phases = this.#phasesOf(content.times, startedMs, endMs);
    const subject = (): CallSubject => content.subject();
    const trace = {
      phases,
      tookMs: endMs - startedMs,
      workMs,
      remote: peer.remoteAddress,
      subject,
    };
    if (this.#log(longestOf(phases), trace, endMs))
      this.#loggedIndex = content.times.entryIndex || this.#loggedIndex;
  }

  /** Covers the entries without a traced call here: expiries, and those of other members. */
  traceApply({ tookMs, workMs, entryCount, index, command, result }: SlowApply): void {
    if (tookMs <= this.thresholdMs || index === this.#loggedIndex) return;
    const subject = (): CallSubject =>
      command === undefined
        ? { operation: 'apply', detail: { entries: entryCount } }
        : traceSubjectOf(command, result);
    const phases = { queue: 0, agreement: 0, disk: 0, apply: tookMs, response: 0 };
    const trace = { phases, tookMs, workMs, remote: '', subject };
    const nowMs = this.#clock.monotonicMs();
    // A call's line can stand for an entry's, but not the reverse, since only it names a client.
    // Its `skipped` leaves the entry out, or a write would count there both as entry and as call.
    if (!standsFor(this.#recent('apply', nowMs), trace)) this.#log('entry', trace, nowMs);
  }

  #recent(kind: LineKind, endMs: number): Logged | undefined {
    const last = this.#logged.get(kind);
    return last !== undefined && endMs - last.atMs < TRACE_INTERVAL_MS ? last : undefined;
  }

  /** Returns false if the line was skipped. */
  #log(kind: LineKind, trace: Trace, endMs: number): boolean {
    const [last, recent] = [this.#logged.get(kind), this.#recent(kind, endMs)];
    if (recent !== undefined && standsFor(recent, trace)) {
      recent.skipped++;
      return false;
    }
    const { phases, tookMs, workMs, remote, subject } = trace;
    this.#logged.set(kind, {
      atMs: endMs,
      tookMs: Math.max(tookMs, recent?.tookMs ?? 0),
      workMs: Math.max(workMs, recent?.workMs ?? TRACED_WORK_MS_MIN),
      skipped: 0,
    });
    const { operation, detail } = subject();
    const steps = PHASES.filter((phase) => phases[phase] >= 1).map(
      (phase) => `'${phase}'  (duration: ${durationText(phases[phase])})`,
    );
    const wallMs = this.#clock.wallMs();
    this.#logger.info('trace', {
      trace_id: Math.floor(Math.random() * 2 ** 31),
      operation,
      detail: fieldsText(Object.entries(detail)),
      duration: durationText(tookMs),
      start: new Date(wallMs - tookMs).toISOString(),
      end: new Date(wallMs).toISOString(),
      steps,
      step_count: steps.length,
      longest: longestOf(phases),
      remote,
      skipped: last?.skipped ?? 0,
      work_ms: Math.round(workMs),
    });
    return true;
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

/** A much longer or costlier request probably delayed the line's. Doubling bounds such lines. */
function standsFor(line: Logged | undefined, { tookMs, workMs }: Trace): boolean {
  return line !== undefined && tookMs < 2 * line.tookMs && workMs < 2 * line.workMs;
}

function fieldsText(fields: readonly (readonly [name: string, value: unknown])[]): string {
  return `{${fields.map(([name, value]) => `${name}:${value}; `).join('')}}`;
}

function longestOf(phases: Trace['phases']): Phase {
  return PHASES.reduce((a, b) => (phases[b] > phases[a] ? b : a));
}

function durationText(ms: number): string {
  return formatDurationNs(1000 * Math.round(1000 * ms));
}
