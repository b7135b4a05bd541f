// Reports when clients were last connected with and without TLS, so that an operator can tell when
// either is safe to disable.

import type { Socket } from 'node:net';
import type { Clock } from '../../lib/base/clock.ts';
import type { MetricRegistry } from '../../lib/base/metrics.ts';

const NAME = 'etcd_server_last_connection_timestamp_seconds';
const HELP = 'When there was a connection last, with TLS or without; now while there is one.';

class Kind {
  #open = 0;
  #lastMs = 0;
  readonly #clock: Clock;

  constructor(registry: MetricRegistry, endpoint: string, tls: boolean, clock: Clock) {
    this.#clock = clock;
    const gauge = registry.gauge(NAME, HELP, { endpoint, tls: String(tls) });
    gauge.read = () => Math.floor((this.#open > 0 ? clock.wallMs() : this.#lastMs) / 1000);
  }

  opened(): void {
    this.#open += 1;
  }

  closed(): void {
    this.#open -= 1;
    this.#lastMs = this.#clock.wallMs();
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
    kind.opened();
    socket.once('close', () => kind.closed());
  }
}
