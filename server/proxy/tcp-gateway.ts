// The TCP gateway: pipes each client connection to one endpoint without inspecting it. An
// unreachable endpoint is skipped until it recovers. etcd: server/proxy/tcpproxy/userspace.go.

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { formatDurationNs } from '../../lib/base/duration.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { TIMER_MS_MAX } from '../../lib/process/limits.ts';
import { EndpointChoice, type GatewayEndpoint } from './endpoint-choice.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

export interface GatewayOptions {
  readonly endpoints: readonly GatewayEndpoint[];
  readonly retryDelayMs: number;
  readonly logger: Logger;
}

export class TcpGateway {
  readonly #choice: EndpointChoice<GatewayEndpoint>;
  readonly #logger: Logger;
  readonly #retryDelayMs: number;
  readonly #server: Server;

  constructor({ endpoints, retryDelayMs, logger }: GatewayOptions) {
    this.#choice = new EndpointChoice(endpoints, Math.random);
    this.#logger = logger;
    this.#retryDelayMs = retryDelayMs;
    // Nothing is read before there is somewhere to send it.
    const options = { allowHalfOpen: true, pauseOnConnect: true, noDelay: true, keepAlive: true };
    this.#server = createServer(options, (client) => void this.#serve(client));
  }

  /** Rejects when the address cannot be bound. */
  async listen(host: string, port: number): Promise<void> {
    await once(this.#server.listen({ host, port }), 'listening');
    this.#server.on('error', (error) => {
      this.#logger.error('failed to accept a connection', { error: error.message });
    });
    setInterval(() => void this.#retry(), Math.min(this.#retryDelayMs, TIMER_MS_MAX));
  }

  async #serve(client: Socket): Promise<void> {
    // Closing the connection is the only error handling needed.
    client.on('error', () => client.destroy());
    for (;;) {
      const endpoint = this.#choice.pick();
      if (endpoint === undefined) {
        client.destroy();
        return;
      }
      try {
        splice(client, await dial(endpoint));
        return;
      } catch (error) {
        this.#choice.setActive(endpoint, false);
        this.#log('warn', 'deactivated endpoint', endpoint, error);
      }
    }
  }

  async #retry(): Promise<void> {
    await Promise.all(
      this.#choice.inactive.map(async (endpoint) => {
        try {
          (await dial(endpoint)).destroy();
        } catch (error) {
          const message = 'failed to activate endpoint (stay inactive for another interval)';
          this.#log('warn', message, endpoint, error);
          return;
        }
        this.#choice.setActive(endpoint, true);
        this.#logger.info('activated', { address: addressOf(endpoint) });
      }),
    );
  }

  #log(level: 'warn', message: string, endpoint: GatewayEndpoint, error: unknown): void {
    this.#logger[level](message, {
      address: addressOf(endpoint),
      interval: formatDurationNs(this.#retryDelayMs * 1e6),
      error: messageOf(error),
    });
  }
}

/** host:port, with an IPv6 address in brackets. */
export function addressOf({ host, port }: GatewayEndpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

function dial({ host, port }: GatewayEndpoint): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true, keepAlive: true });
    const timer = setTimeout(() => socket.destroy(new Error('i/o timeout')), DIAL_TIMEOUT_MS);
    socket.once('close', () => clearTimeout(timer));
    socket.on('error', (error) => {
      socket.destroy();
      reject(error);
    });
    socket.once('connect', () => {
      clearTimeout(timer);
      resolve(socket);
    });
  });
}

/** Forwards data and half-closes in both directions. When one side closes, closes the other. */
function splice(client: Socket, member: Socket): void {
  client.pipe(member);
  member.pipe(client);
  client.once('close', () => member.destroySoon());
  member.once('close', () => client.destroySoon());
  if (client.destroyed) member.destroy();
}
