// Reports when clients were last connected with and without TLS, so that an operator can tell when
// either is safe to disable.

import type { Socket } from 'node:net';
import type { Clock } from '../../lib/base/clock.ts';
import type { MetricRegistry } from '../../lib/base/metrics.ts';

const NAME = 'etcd_server_last_connection_timestamp_seconds';
const HELP = 'When a connection was last in use, with TLS or without; now while one is in use.';

class Kind {
  /** The open connections. One that became idle maps to the bytes that it had sent by then. */
  readonly #open: Map<Socket, number | undefined> = new Map();
  #lastMs = 0;
  readonly #clock: Clock;

  constructor(registry: MetricRegistry, endpoint: string, tls: boolean, clock: Clock) {
    this.#clock = clock;
    const gauge = registry.gauge(NAME, HELP, { endpoint, tls: String(tls) });
    gauge.read = () => Math.floor((this.#isAnyInUse() ? clock.wallMs() : this.#lastMs) / 1000);
  }

  opened(socket: Socket): void {
    this.#open.set(socket, undefined);
  }

  idled(socket: Socket): void {
    if (!this.#open.has(socket)) return;
    if (this.#open.get(socket) !== socket.bytesRead) this.#lastMs = this.#clock.wallMs();
    this.#open.set(socket, socket.bytesRead);
  }

  closed(socket: Socket): void {
    this.idled(socket);
    this.#open.delete(socket);
  }

  #isAnyInUse(): boolean {
    for (const [socket, idleAtBytes] of this.#open) {
      if (idleAtBytes !== socket.bytesRead) return true;
    }
    return false;
  }
}

export class ConnectionMetrics {
  readonly #plain: Kind;
  readonly #secure: Kind;

  /** `endpoint` is "client" or "peer". */
  constructor(registry: MetricRegistry, endpoint: string, clock: Clock) {
    this.#plain = new Kind(registry, endpoint, false, clock);
    this.#secure = new Kind(registry, endpoint, true, clock);
  }

  /** Counts an established connection, after its handshake if it has one. */
  count(socket: Socket, isSecure: boolean): void {
    const kind = isSecure ? this.#secure : this.#plain;
    kind.opened(socket);
    socket.once('close', () => kind.closed(socket));
  }

  /** Stops counting a connection until its next request. A pool may keep it open for ever. */
  idled(socket: Socket): void {
    this.#plain.idled(socket);
    this.#secure.idled(socket);
  }
}
