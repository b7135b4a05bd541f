// Records active and recent calls for /debug/requests, by method and duration so that fast calls do
// not displace slow ones. It omits requests, responses and user names because the page is
// unauthenticated. etcd: golang.org/x/net/trace, whose page once exposed passwords
// (CVE-2021-28235).

import type { Clock } from '../../lib/base/clock.ts';
import { GrpcStatus, type GrpcStatusCode } from '../../lib/base/errors.ts';
import { CODE_NAMES } from './grpc/grpc-metrics.ts';
import type { AnyCall, FinishObserver, Interceptor } from './grpc/types.ts';

/**
 * Calls of one kind that /debug/requests remembers: 45 methods with 9 kinds of 10, of 100 bytes
 * each.
 */
const RECENT_CALLS_KEPT = 10;

/** The duration buckets in seconds, from x/net/trace. */
const CLASS_BOUNDS: readonly number[] = [0.05, 0.1, 0.2, 0.5, 1, 10, 100];

interface EndedCall {
  readonly startedMs: number;
  readonly spanMs: number;
  readonly remoteAddress: string;
  readonly status: GrpcStatusCode;
}

interface Method {
  readonly active: Set<AnyCall>;
  /** The last ones of each class, from fast to slow; those that failed come last. */
  readonly ended: readonly EndedCall[][];
  endedCount: number;
  failedCount: number;
}

export class RecentCalls {
  readonly #clock: Clock;
  readonly #methods: Map<string, Method>;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#methods = new Map();
  }

  readonly onStarted: Interceptor = (call) => {
    this.#methodOf(call).active.add(call);
    return true;
  };

  readonly onFinished: FinishObserver = (call, status) => {
    const method = this.#methodOf(call);
    method.active.delete(call);
    const spanMs = this.#clock.monotonicMs() - call.startedMs;
    const isFailed = status !== GrpcStatus.ok;
    method.endedCount++;
    if (isFailed) method.failedCount++;
    const calls = method.ended[isFailed ? CLASS_BOUNDS.length + 1 : classOf(spanMs / 1000)];
    calls?.push({
      startedMs: this.#clock.wallMs() - spanMs,
      spanMs,
      remoteAddress: call.peer.remoteAddress,
      status,
    });
    if (calls !== undefined && calls.length > RECENT_CALLS_KEPT) calls.shift();
  };

  /** One paragraph for each method: calls under way, failed ones, and the others, slow to fast. */
  page(): string {
    const names = [...this.#methods.keys()].sort();
    return names.map((name) => this.#paragraph(name)).join('\n');
  }

  #paragraph(name: string): string {
    const method = this.#methods.get(name);
    if (method === undefined) return '';
    const { active, ended, endedCount, failedCount } = method;
    const nowMs = this.#clock.monotonicMs();
    const offsetMs = this.#clock.wallMs() - nowMs;
    const title = `${name}: ${active.size} active, ${endedCount} ended, ${failedCount} failed`;
    const ongoing = [...active].slice(0, RECENT_CALLS_KEPT).map(({ startedMs, peer }) => {
      return line(startedMs + offsetMs, nowMs - startedMs, 'active', peer.remoteAddress);
    });
    const done = ended
      .toReversed()
      .flatMap((calls) =>
        calls
          .toReversed()
          .map(({ startedMs, spanMs, status, remoteAddress }) =>
            line(startedMs, spanMs, CODE_NAMES[status] ?? String(status), remoteAddress),
          ),
      );
    return `${[title, ...ongoing, ...done].join('\n')}\n`;
  }

  #methodOf({ path }: AnyCall): Method {
    const known = this.#methods.get(path);
    if (known !== undefined) return known;
    const ended = Array.from({ length: CLASS_BOUNDS.length + 2 }, () => []);
    const made = { active: new Set<AnyCall>(), ended, endedCount: 0, failedCount: 0 };
    this.#methods.set(path, made);
    return made;
  }
}

function classOf(seconds: number): number {
  const next = CLASS_BOUNDS.findIndex((bound) => seconds < bound);
  return next < 0 ? CLASS_BOUNDS.length : next;
}

function line(startedMs: number, spanMs: number, state: string, remoteAddress: string): string {
  const seconds = (spanMs / 1000).toFixed(6).padStart(14);
  return `  ${new Date(startedMs).toISOString()} ${seconds} s  ${state.padEnd(18)} ${remoteAddress}`;
}
