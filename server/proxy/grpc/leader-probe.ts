// Learns whether any member has a leader, from an empty stream that requires one: a member refuses
// or ends it otherwise. etcd: server/proxy/grpcproxy/leader.go.
import { finished } from 'node:stream/promises';
import { type CallFailure, toCallFailure } from '../../../client/client-error.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import { rawMethod, type Upstream } from './upstream.ts';

/** A member without a leader refuses a stream at once, so one that keeps it this long has one. */
const LEADER_KEPT_MS = 500;

/** The pause before the next member is asked for a leader. */
const LEADER_PROBE_MS = 200;

/** Three default election timeouts, after which a member too ends streams that require a leader. */
const LEADER_LOST_MS = 3_000;

export interface LeaderProbeDeps {
  readonly caller: Upstream['caller'];
  readonly clock: Clock;
  readonly wait: (ms: number) => Promise<void>;
}

const WATCH = rawMethod('/etcdserverpb.Watch/Watch');

export class LeaderProbe {
  /** Called after each change of `isLost`. */
  readonly listeners: Set<() => void> = new Set();
  readonly #deps: LeaderProbeDeps;
  #isLost = false;
  #isStarted = false;
  /** Failures since a member last kept the stream. */
  #failureCount = 0;
  #lostAtMs = Number.POSITIVE_INFINITY;

  constructor(deps: LeaderProbeDeps) {
    this.#deps = deps;
  }

  /** True when members answer, and none has had a leader for longer than an election takes. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** The first call starts the probe, which runs for as long as the process. */
  start(): void {
    if (!this.#isStarted) void this.#run();
    this.#isStarted = true;
  }

  /** Resolves once a member has a leader or each was asked anew, since `isLost` lags a return. */
  async recheck(): Promise<void> {
    const { caller, wait } = this.#deps;
    const dueCount = this.#failureCount + caller.pool.endpoints.length;
    while (this.#isLost && this.#failureCount < dueCount) await wait(LEADER_PROBE_MS);
  }

  async #run(): Promise<void> {
    const { caller, clock, wait } = this.#deps;
    for (;;) {
      const { failure, wasKept } = await this.#hold();
      const nowMs = clock.monotonicMs();
      // A member ends a stream that it has kept only after it has waited for an election itself.
      if (isEtcdError(failure) && failure.code === 'noLeader')
        this.#lostAtMs = Math.min(this.#lostAtMs, nowMs + (wasKept ? 0 : LEADER_LOST_MS));
      // Twice, since a member may not have been connected yet in the first round.
      const hasAskedAll = ++this.#failureCount >= 2 * caller.pool.endpoints.length;
      if (hasAskedAll && nowMs >= this.#lostAtMs) this.#set(true);
      await wait(LEADER_PROBE_MS);
    }
  }

  /** Opens the stream, and resolves when it has ended. */
  async #hold(): Promise<{ failure: CallFailure | undefined; wasKept: boolean }> {
    const { caller, wait } = this.#deps;
    try {
      const { call, connection } = await caller.bidiStream(WATCH, { requireLeader: true });
      const ended = finished(call.resume(), { writable: false }).then(
        () => undefined,
        toCallFailure,
      );
      const wasKept = await Promise.race([
        ended.then(() => false),
        wait(LEADER_KEPT_MS).then(() => true),
      ]);
      if (wasKept) {
        this.#failureCount = 0;
        this.#lostAtMs = Number.POSITIVE_INFINITY;
        this.#set(false);
      }
      const failure = await ended;
      // The next stream then goes to another member.
      if (failure !== undefined) caller.reportStreamFailure(connection, failure);
      return { failure, wasKept };
    } catch (error) {
      return { failure: toCallFailure(error), wasKept: false };
    }
  }

  #set(isLost: boolean): void {
    if (this.#isLost === isLost) return;
    this.#isLost = isLost;
    for (const listener of this.listeners) listener();
  }
}
