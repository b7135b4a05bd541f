// Takes calls away from a member that is connected but cannot serve them. A member is probed only
// while a call waits for it unusually long, so a healthy cluster gets no extra requests.
import { Metadata } from '@grpc/grpc-js';
import { EMPTY_BYTES } from '../lib/base/bytes.ts';
import { GrpcStatus } from '../lib/base/errors.ts';
import { clearInterval, setInterval } from '../lib/process/real-timers.ts';
import { ClientError, toCallFailure } from './client-error.ts';
import type { Connection } from './connection.ts';
import { isNoLeader } from './leader-search.ts';
import { STALL_CHECK_MS, STALL_CHECKS, STALL_PROBE_TIMEOUT_MS } from './limits.ts';
import { reading } from './method.ts';

/** A call or stream on a member. */
export interface MonitoredCall {
  readonly connection: Connection;
  /**
   * `silent`: also abandoned when the member does not answer at all, though it may only be slow.
   * `partitioned`: only when it is leaderless twice in a row, which an election does not explain.
   */
  readonly abandonWhen: 'silent' | 'leaderless' | 'partitioned';
  /** Checks since it began to wait for a response; undefined while it expects none. */
  waited: number | undefined;
  abandon?: (failure: ClientError) => void;
}

interface Members {
  all(): readonly Connection[];
  suspect(connection: Connection): void;
}

type Health = 'serving' | 'leaderless' | 'silent';

/** Needs no token. With `hasleader`, a member without a leader refuses it like any other call. */
const HEALTH_CHECK = reading(
  '/grpc.health.v1.Health/Check',
  () => EMPTY_BYTES,
  () => true,
);

export class StallMonitor {
  readonly #members: Members;
  readonly #calls: Set<MonitoredCall> = new Set();
  readonly #probing: Set<Connection> = new Set();
  /** Members whose last probe failed while another member was serving. */
  readonly #failing: Map<Connection, Health> = new Map();
  #timer: NodeJS.Timeout | undefined;

  constructor(members: Members) {
    this.#members = members;
  }

  add(call: MonitoredCall): void {
    this.#calls.add(call);
    if (call.waited !== undefined && this.#members.all().length > 1) this.#start();
  }

  delete(call: MonitoredCall): void {
    this.#calls.delete(call);
  }

  /** Probes a member now, and abandons its calls if another member can do better. Never rejects. */
  async examine(connection: Connection): Promise<void> {
    const others = this.#members.all().filter((other) => other !== connection && other.ready);
    if (this.#probing.has(connection) || others.length === 0) return;
    this.#probing.add(connection);
    const health = await probe(connection);
    const isWorse = health !== 'serving' && (await isAnyServing(others));
    this.#probing.delete(connection);
    if (isWorse) this.#abandon(connection, health);
    else this.#failing.delete(connection);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #start(): void {
    this.#timer ??= setInterval(() => this.#check(), STALL_CHECK_MS).unref();
  }

  #check(): void {
    const stalled = new Set<Connection>();
    let isIdle = true;
    for (const call of this.#calls) {
      if (this.#failing.has(call.connection)) stalled.add(call.connection);
      if (call.waited === undefined) continue;
      isIdle = false;
      if (++call.waited >= STALL_CHECKS) stalled.add(call.connection);
    }
    for (const [connection, health] of this.#failing) {
      // A leaderless member refuses the next call at once, but a silent one would stall it.
      if (health === 'silent' && connection.ready) stalled.add(connection);
      else if (!stalled.has(connection)) this.#failing.delete(connection);
    }
    for (const connection of stalled) {
      this.#members.suspect(connection);
      void this.examine(connection);
    }
    if (isIdle && stalled.size === 0) this.stop();
  }

  #abandon(connection: Connection, health: Health): void {
    const leaderless = health === 'leaderless';
    const partitioned = leaderless && this.#failing.get(connection) === health;
    const applies = { silent: true, leaderless, partitioned };
    this.#failing.set(connection, health);
    this.#start();
    const reason = leaderless ? 'lost its leader' : 'stopped responding';
    const message = `member ${connection.endpoint.text} ${reason}; a write may have taken effect`;
    for (const call of this.#calls) {
      if (call.connection !== connection || !applies[call.abandonWhen]) continue;
      call.abandon?.(new ClientError(GrpcStatus.unavailable, message));
    }
  }
}

/** Does not wait for a silent member once another has answered. */
function isAnyServing(connections: readonly Connection[]): Promise<boolean> {
  return new Promise((resolve) => {
    const probes = connections.map(async (connection) => {
      if ((await probe(connection)) === 'serving') resolve(true);
    });
    void Promise.all(probes).then(() => resolve(false));
  });
}

async function probe(connection: Connection): Promise<Health> {
  const metadata = new Metadata();
  metadata.set('hasleader', 'true');
  try {
    await connection.unary(
      HEALTH_CHECK,
      {},
      { metadata, deadlineMs: Date.now() + STALL_PROBE_TIMEOUT_MS },
    );
    return 'serving';
  } catch (error) {
    if (isNoLeader(error)) return 'leaderless';
    const { status } = toCallFailure(error);
    // Any other refusal, as from a proxy without this service, is still a sign of life.
    return status === GrpcStatus.deadlineExceeded || !connection.ready ? 'silent' : 'serving';
  }
}
