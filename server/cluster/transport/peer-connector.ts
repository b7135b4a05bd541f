// Opens HTTP/1.1 connections to peers, with one agent for plain and one for TLS URLs. Certificates
// are fetched for each connection. Idle connections are closed before the peer would close them.

import { type ClientRequest, Agent as HttpAgent, request as httpRequest } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import { isIP, connect as netConnect, type Socket, type TcpSocketConnectOpts } from 'node:net';
import { type ConnectionOptions, connect as tlsConnect } from 'node:tls';
import type { Clock } from '../../../lib/base/clock.ts';
import { clearTimeout, setTimeout } from '../../../lib/process/real-timers.ts';
import { IDLE_CONNECTION_MS } from './limits.ts';
import { lookupWithBackoff } from './peer-lookup.ts';
import type { PeerTls } from './types.ts';

/** Idle connections per peer, for the pipeline, snapshots and the prober. */
const IDLE_CONNECTIONS_MAX = 8;

/** Silence after which TCP probes a connection to a peer, which may be dead. Go: 15 s too. */
const PEER_PROBE_AFTER_MS = 15_000;

export interface PeerRequest {
  /** A peer URL, without a path. */
  readonly url: string;
  readonly path: string;
  readonly method: 'GET' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  readonly cancel?: AbortSignal | undefined;
  /** Timeout for connecting, including the TLS handshake. */
  readonly dialTimeoutMs: number;
}

const AGENT_OPTIONS = {
  keepAlive: true,
  keepAliveMsecs: PEER_PROBE_AFTER_MS,
  maxFreeSockets: IDLE_CONNECTIONS_MAX,
  timeout: IDLE_CONNECTION_MS,
  scheduling: 'lifo',
} as const;

export class PeerConnector {
  /** When DNS last left a lookup unanswered. */
  lookupFailedMs: number = Number.NEGATIVE_INFINITY;
  readonly #tls: PeerTls | undefined;
  readonly #from: Pick<TcpSocketConnectOpts, 'localAddress' | 'family' | 'lookup'>;
  readonly #plain: HttpAgent;
  readonly #secure: HttpsAgent;

  /** `localAddress` is the source address; by default the system chooses it. */
  constructor(
    tls?: PeerTls,
    localAddress?: string,
    clock: Pick<Clock, 'monotonicMs'> = { monotonicMs: () => performance.now() },
  ) {
    this.#tls = tls;
    this.#from = {
      ...(localAddress !== undefined && { localAddress, family: isIP(localAddress) }),
      lookup: lookupWithBackoff(clock, () => {
        this.lookupFailedMs = clock.monotonicMs();
      }),
    };
    this.#plain = new HttpAgent(AGENT_OPTIONS);
    this.#secure = new SecureAgent((options) => this.#connectTls(options));
  }

  /**
   * Starts a request, which the caller must listen to and end. Throws TypeError for an invalid URL.
   */
  open(request: PeerRequest): ClientRequest {
    const target = parseTarget(request.url);
    const { path, method, headers, cancel, dialTimeoutMs } = request;
    const options = {
      ...target.address,
      ...('host' in target.address ? this.#from : {}),
      path,
      method,
      headers,
      ...(cancel === undefined ? {} : { signal: cancel }),
    };
    const opened = target.isSecure
      ? httpsRequest({ ...options, agent: this.#secure })
      : httpRequest({ ...options, agent: this.#plain });
    opened.setNoDelay(true);
    limitDial(opened, target.isSecure, dialTimeoutMs);
    return opened;
  }

  /**
   * Opens a raw connection and calls `onReady` once it is established and verified. Throws like
   * `open`.
   */
  dial(url: string, onReady: () => void): Socket {
    const { isSecure, address } = parseTarget(url);
    const place = 'host' in address ? { ...address, ...this.#from } : { path: address.socketPath };
    const options = { ...place, noDelay: true };
    if (!isSecure) return netConnect(options, onReady);
    // SNI allows host names but not addresses (RFC 6066), and a Unix socket has no host name.
    const name = 'host' in address ? address.host : 'localhost';
    const servername = isIP(name) === 0 ? name : '';
    return this.#connectTls({ ...options, servername }).once('secureConnect', onReady);
  }

  /** The certificate that the next connection would present. Empty if it cannot be read now. */
  certificate(): string {
    try {
      return String(this.#tls?.().cert ?? '');
    } catch {
      return '';
    }
  }

  #connectTls(options: ConnectionOptions): Socket {
    const { onSecure, ...tls } = this.#tls?.() ?? {};
    // Go's listener advertises only h2, but accepts HTTP/1.1 clients.
    const socket = tlsConnect({ ...options, ...tls, ALPNProtocols: ['http/1.1'] });
    return socket.once('secureConnect', () => onSecure?.(socket));
  }

  /** Closes the pooled connections. */
  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

/**
 * Adds the TLS options when it connects. Node.js reuses no connection whose request has its own
 * checkServerIdentity. It resumes no session, because node:tls would not verify the host name.
 */
class SecureAgent extends HttpsAgent {
  readonly #connect: (options: ConnectionOptions) => Socket;

  constructor(connect: (options: ConnectionOptions) => Socket) {
    super(AGENT_OPTIONS);
    this.#connect = connect;
  }

  override createConnection(
    options: object,
    fail?: (error: Error, ...socket: never[]) => void,
  ): Socket | undefined {
    try {
      return this.#connect(options);
    } catch (error) {
      fail?.(error as Error);
      return undefined;
    }
  }
}

interface Target {
  readonly isSecure: boolean;
  readonly address:
    | { readonly host: string; readonly port: number }
    | { readonly socketPath: string };
}

/**
 * etcd: client/pkg/transport/unix_listener.go: the path of a socket is host and path of its URL
 * together.
 */
function parseTarget(text: string): Target {
  const unix = /^(unixs?):\/\/(.+)$/.exec(text);
  if (unix !== null) {
    return { isSecure: unix[1] === 'unixs', address: { socketPath: unix[2] ?? '' } };
  }
  const url = new URL(text);
  const isSecure = url.protocol === 'https:';
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = url.port === '' ? (isSecure ? 443 : 80) : Number(url.port);
  return { isSecure, address: { host, port } };
}

/** The Host header for `url`. Throws TypeError for an invalid URL. */
export function hostOf(url: string): string {
  const { address } = parseTarget(url);
  if (!('host' in address)) return 'localhost';
  const { host, port } = address;
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`;
}

function limitDial(request: ClientRequest, isSecure: boolean, timeoutMs: number): void {
  const timer = setTimeout(() => request.destroy(new Error('dial timeout')), timeoutMs);
  const stop = (): void => clearTimeout(timer);
  request.once('socket', (socket) => {
    // A reused socket is already connected and emits no event.
    if (request.reusedSocket) stop();
    else socket.once(isSecure ? 'secureConnect' : 'connect', stop);
  });
  request.once('close', stop);
}
