// Keeps one connection for each endpoint, and picks one for each call: round-robin among the
// connected ones, skipping members where a call has just failed. A member that comes back is used
// again automatically.
import { GrpcStatus } from '../lib/base/errors.ts';
import { check, STRING, STRINGS } from './arguments.ts';
import { ClientError, canceled, deadlineExceeded } from './client-error.ts';
import { Connection, type ConnectionOptions } from './connection.ts';
import { type DialFailure, dialTimeout } from './dial-failure.ts';
import { SUSPECT_MS, TIMER_MS_MAX } from './limits.ts';
import { StallMonitor } from './stall-monitor.ts';

export interface PickOptions {
  /** Milliseconds since the epoch; Infinity for no deadline. */
  readonly deadlineMs: number;
  readonly dialTimeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** A borrowed connection. `giveBack` closes it unless it belongs to the pool. */
export interface BorrowedConnection {
  readonly connection: Connection;
  readonly giveBack: () => void;
}

export class ConnectionPool {
  readonly stalls: StallMonitor = new StallMonitor({
    all: () => this.#connections,
    suspect: (connection) => this.suspect(connection),
  });
  readonly #options: ConnectionOptions;
  readonly #waiters: Set<() => void>;
  #connections: readonly Connection[];
  #next: number;
  /** By method. Otherwise a repeated sequence of calls can put all watches on one member. */
  readonly #nextOf: Map<string, number> = new Map();
  #closed: boolean;

  constructor(endpoints: readonly string[], options: ConnectionOptions) {
    this.#options = options;
    this.#waiters = new Set();
    this.#connections = [];
    this.#next = 0;
    this.#closed = false;
    this.setEndpoints(endpoints);
  }

  get connections(): readonly Connection[] {
    return this.#connections;
  }

  get endpoints(): readonly string[] {
    return this.#connections.map((connection) => connection.endpoint.text);
  }

  /** Keeps the connections of endpoints that remain. Calls on removed endpoints are aborted. */
  setEndpoints(endpoints: readonly string[]): void {
    check('endpoints', endpoints, STRINGS);
    if (endpoints.length === 0) {
      throw new ClientError(GrpcStatus.invalidArgument, 'etcdclient: no available endpoints');
    }
    const known = new Map(this.#connections.map((one) => [one.endpoint.text, one]));
    const connections: Connection[] = [];
    for (const endpoint of new Set(endpoints)) {
      connections.push(known.get(endpoint) ?? this.#open(endpoint));
      known.delete(endpoint);
    }
    this.#connections = connections;
    for (const removed of known.values()) removed.close();
    this.#wake();
  }

  /**
   * A connection to one endpoint: the pool's own, or a new one when the endpoint is not in the
   * pool.
   */
  borrow(endpoint: string): BorrowedConnection {
    check('endpoint', endpoint, STRING);
    if (this.#closed) throw closed();
    const known = this.#connections.find((one) => one.endpoint.text === endpoint);
    if (known !== undefined) return { connection: known, giveBack: nothing };
    const connection = this.#open(endpoint);
    return { connection, giveBack: () => connection.close() };
  }

  /** Returns a connected member. Throws if none connects in time. */
  async pick(options: PickOptions, path = ''): Promise<Connection> {
    const giveUpMs = Math.min(options.deadlineMs, Date.now() + options.dialTimeoutMs);
    for (;;) {
      if (this.#closed) throw closed();
      const connection = this.#rotate(path);
      if (connection !== undefined) return connection;
      if (this.#connections.every((one) => one.isImpossible)) {
        throw notConnected(this.#connections);
      }
      for (const one of this.#connections) one.connect();
      await this.#change(giveUpMs, options.signal);
      if (Date.now() >= giveUpMs && this.#rotate(path) === undefined) {
        throw tooLate(this.#connections, options);
      }
    }
  }

  /** Waits until `connection` is connected. */
  async whenReady(connection: Connection, options: PickOptions): Promise<void> {
    const giveUpMs = Math.min(options.deadlineMs, Date.now() + options.dialTimeoutMs);
    if (connection.isImpossible) throw notConnected([connection]);
    connection.connect();
    while (!connection.ready) {
      if (this.#closed) throw closed();
      if (Date.now() >= giveUpMs) throw tooLate([connection], options);
      await this.#change(giveUpMs, options.signal);
    }
  }

  /** Records that a call failed on this member, so that others are preferred for a while. */
  suspect(connection: Connection): void {
    connection.suspectUntilMs = Date.now() + SUSPECT_MS;
    // Endpoints that were added later may not have been needed yet.
    for (const other of this.#connections) other.connect();
  }

  close(): void {
    this.#closed = true;
    this.stalls.stop();
    for (const connection of this.#connections) connection.close();
    this.#wake();
  }

  #open(endpoint: string): Connection {
    return new Connection(endpoint, this.#options, () => this.#wake());
  }

  /**
   * The next connected member in round-robin order. A suspected one is used only as a last resort.
   */
  #rotate(path: string): Connection | undefined {
    const nowMs = Date.now();
    const count = this.#connections.length;
    const first = this.#nextOf.get(path) ?? this.#next;
    let fallback: Connection | undefined;
    for (let i = 0; i < count; i++) {
      const index = (first + i) % count;
      const connection = this.#connections[index];
      if (connection === undefined || !connection.ready) continue;
      if (connection.suspectUntilMs <= nowMs) {
        this.#next = index + 1;
        this.#nextOf.set(path, this.#next);
        return connection;
      }
      if (fallback === undefined || connection.suspectUntilMs < fallback.suspectUntilMs) {
        fallback = connection;
      }
    }
    return fallback;
  }

  /** Resolves when a connection becomes ready or the time is up; throws when aborted. */
  #change(giveUpMs: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) throw canceled(signal.reason);
      const waitMs = Math.min(Math.max(giveUpMs - Date.now(), 0), TIMER_MS_MAX);
      const timer = setTimeout(() => finish(resolve), waitMs);
      const wake = (): void => finish(resolve);
      const onAbort = (): void => finish(() => reject(canceled(signal?.reason)));
      const finish = (settle: () => void): void => {
        clearTimeout(timer);
        this.#waiters.delete(wake);
        signal?.removeEventListener('abort', onAbort);
        settle();
      };
      this.#waiters.add(wake);
      signal?.addEventListener('abort', onAbort, { once: true });
    });
  }

  #wake(): void {
    for (const wake of [...this.#waiters]) wake();
  }
}

function tooLate(connections: readonly Connection[], options: PickOptions): ClientError {
  if (Date.now() < options.deadlineMs) return notConnected(connections);
  return deadlineExceeded(undefined, dialFailuresOf(connections));
}

export function notConnected(connections: readonly Connection[]): ClientError {
  const dialFailures = dialFailuresOf(connections);
  const names = connections.map(({ endpoint }) => endpoint.text).join(', ');
  const message = `no connection to any of ${names}`;
  return new ClientError(GrpcStatus.unavailable, message, { dialFailures });
}

function dialFailuresOf(connections: readonly Connection[]): readonly DialFailure[] {
  return connections.map(({ dialFailure, endpoint }) => dialFailure ?? dialTimeout(endpoint));
}

function nothing(): void {
  // The pool keeps its own connections.
}

function closed(): ClientError {
  return new ClientError(GrpcStatus.canceled, 'the client is closed');
}
