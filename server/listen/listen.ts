// Opens and closes the listeners of one role (client, peer, metrics): a net or tls server per URL,
// their connections, the timer for deadlines and keepalive, and graceful shutdown.

import { once } from 'node:events';
import { unlinkSync } from 'node:fs';
import type { Server as NodeHttpServer } from 'node:http';
import {
  createServer,
  type Server,
  type Socket,
  type ListenOptions as SocketPlace,
} from 'node:net';
import { ClientMemory } from '../../lib/base/client-memory.ts';
import { noteAccepted } from '../../lib/process/accepted-connections.ts';
import { hasCode } from '../../lib/process/files.ts';
import { clearTimeout, setImmediate, setTimeout } from '../../lib/process/real-timers.ts';
import { untilSharedTickMs, within } from '../../lib/process/scheduler.ts';
import { limitUnsentBytes } from '../../lib/process/unsent-limit.ts';
import type { GrpcServer } from '../rpc/grpc/grpc-server.ts';
import type { ConnectionContext } from './connection-context.ts';
import { ConnectionMetrics } from './connection-metrics.ts';
import { type SniffOptions, sniffConnection } from './connection-sniffer.ts';
import { createHttp1Server, prepareFedServer } from './http1.ts';
import { IdleConnections } from './idle-connections.ts';
import { HTTP_BODY_BYTES_MAX, KERNEL_UNSENT_BYTES, SERVER_OPTIONS } from './limits.ts';
import { ListenError, listenErrorFrom } from './listen-error.ts';
import { type ListenTarget, parseListenUrl, printListenUrl } from './listen-url.ts';
import { SocketPump } from './socket-pump.ts';
import { TlsFiles } from './tls-files.ts';
import { TlsMetrics } from './tls-metrics.ts';
import { createTlsServer } from './tls-server.ts';
import { sniffTls } from './tls-sniffer.ts';
import type {
  Listeners,
  ListenHandlers,
  ListenOptions,
  ServedConnection,
  TlsOptions,
} from './types.ts';

/**
 * A new connection must show its first bytes by then; some clients dial long before their first
 * request. etcd: server/embed/serve.go ReadHeaderTimeout.
 */
const FIRST_BYTES_TIMEOUT_MS = 300_000;

/**
 * The period of the shared timer for deadlines and keepalive while calls wait for it. Otherwise it
 * is SHARED_TICK_MS, and the timer runs only while connections are open.
 */
const TICK_MS = 20;

/** The tick of the HTTP/2 engine, which counts budgets and timeouts in seconds. */
const CONNECTION_TICK_MS = 1_000;

/** Connections waiting to be accepted; the kernel's somaxconn caps it further. */
const LISTEN_BACKLOG = 4096;

/** Only an upper bound: a destroyed socket emits 'close' within one turn. */
const DESTROY_MS = 1_000;

/** Unfinished HTTP bodies of all connections: 16 of the largest. Buffers take up to twice that. */
const HTTP_BODIES_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Opens all URLs or none; a secure and an insecure one may share an address. Throws ListenError,
 * which names the address that failed.
 */
export async function listen(
  urls: readonly string[],
  handlers: ListenHandlers,
  options: ListenOptions,
): Promise<Listeners> {
  const group = new ListenerGroup(handlers, options);
  try {
    const targets = urls.map(parseListenUrl);
    for (const [i, target] of targets.entries()) {
      const twins = targets.filter((other) => isTwin(target, other));
      if (twins.length === 0) await group.open(target);
      // The first URL of the pair opens the shared listener.
      else if (twins.every((twin) => targets.indexOf(twin) > i)) await group.open(target, true);
      else group.add(target);
    }
  } catch (error) {
    await group.close(0);
    throw error;
  }
  return group;
}

class ListenerGroup implements Listeners {
  readonly urls: string[] = [];
  readonly #options: ListenOptions;
  readonly #context: ConnectionContext;
  readonly #sniff: SniffOptions;
  readonly #http1: NodeHttpServer | undefined;
  readonly #metrics: ConnectionMetrics | undefined;
  readonly #calls: GrpcServer | undefined;
  /** Separate pools for HTTP bodies, whose user is unknown until the body is complete. */
  readonly #memory: ClientMemory;
  readonly #servers: Server[] = [];
  /** All accepted connections. The value is set once the protocol is known. */
  readonly #connections: Map<Socket, ServedConnection | undefined> = new Map();
  #files: TlsFiles | undefined = undefined;
  #heldHttp2: Promise<void> | undefined = undefined;
  #timer: NodeJS.Timeout | undefined = undefined;
  /** When the connections were ticked last. */
  #tickedMs = 0;
  #closing = false;
  #onEmpty: (() => void) | undefined = undefined;

  constructor(handlers: ListenHandlers, options: ListenOptions) {
    this.#options = options;
    const httpBodyBytesMax = options.httpBodyBytesMax ?? HTTP_BODY_BYTES_MAX;
    const bodiesBytesMax = Math.max(
      Math.min(HTTP_BODIES_BYTES_MAX, options.httpBodiesBytesMax ?? Infinity),
      options.httpBodyBytesMax ?? 0,
    );
    this.#calls = handlers.grpc ?? handlers.calls;
    // Half is left for the first bytes of bodies that wait, and for slow ones.
    const uploads = Math.max(1, bodiesBytesMax / 2 - httpBodyBytesMax);
    this.#memory = new ClientMemory({ requests: bodiesBytesMax, uploads }, setImmediate);
    const { idle = new IdleConnections() } = options;
    this.#context = {
      handlers,
      logger: options.logger,
      clock: options.clock,
      pump: new SocketPump(),
      pools: {
        requests: this.#memory.requests,
        uploads: (this.#calls?.memory ?? this.#memory).uploads,
      },
      httpBodyBytesMax,
      idle,
      onIdle: (socket) => {
        this.#metrics?.idled(socket);
        idle.idled(socket);
      },
    };
    this.#http1 = handlers.nodeHttp ?? this.#createHttp1();
    if (this.#http1 !== undefined) prepareFedServer(this.#http1);
    const { registry, endpoint = 'client', clock } = options;
    this.#metrics =
      registry === undefined ? undefined : new ConnectionMetrics(registry, endpoint, clock);
    this.#sniff = {
      context: this.#context,
      http1: this.#http1,
      timeoutMs: options.firstBytesTimeoutMs ?? FIRST_BYTES_TIMEOUT_MS,
      onServed: (socket, connection) => this.#serve(socket, connection),
      heldHttp2: () => this.#heldHttp2,
    };
    this.#heldHttp2 = options.servesHttp2?.then(() => {
      this.#heldHttp2 = undefined;
    });
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** `isShared`: takes TLS and plain text. */
  async open(target: ListenTarget, isShared = false): Promise<void> {
    const server = isShared
      ? this.#createShared()
      : target.secure
        ? this.#createSecure()
        : this.#createPlain();
    // Ahead of the server's own listener, so that a connection does not make room for itself.
    server.prependListener('connection', (socket) => this.#context.idle.accepted(socket));
    server.on('connection', noteAccepted);
    server.on('connection', (socket) => this.#options.onAccepted?.(socket));
    await bind(server, target, this.#options.reusePort === true);
    if (this.#calls !== undefined) limitUnsentBytes(server, KERNEL_UNSENT_BYTES);
    this.#servers.push(server);
    server.on('error', (error) => {
      this.#context.logger.error('listener failed', { error: error.message });
    });
    const address = server.address();
    const port = address !== null && typeof address === 'object' ? address.port : 0;
    this.urls.push(printListenUrl(target, port));
  }

  /** Another URL of an address that is open. */
  add(target: ListenTarget): void {
    this.urls.push(printListenUrl(target, target.kind === 'tcp' ? target.port : 0));
  }

  flushNow(): void {
    this.#context.pump.flushNow();
  }

  async close(graceMs: number): Promise<void> {
    this.#closing = true;
    const closed = this.#servers.map((server) => closeServer(server));
    for (const [socket, connection] of this.#connections) this.#release(socket, connection);
    this.#http1?.closeIdleConnections();
    await this.#emptied(graceMs);
    for (const socket of this.#connections.keys()) socket.destroy();
    await this.#emptied(DESTROY_MS);
    if (this.#context.handlers.nodeHttp === undefined) this.#http1?.close();
    await Promise.all(closed);
    this.#stopTimer();
  }

  #createHttp1(): NodeHttpServer | undefined {
    const http = this.#context.handlers.http;
    return http === undefined ? undefined : createHttp1Server(this.#context, http);
  }

  #createPlain(): Server {
    return createServer(SERVER_OPTIONS, (socket) => {
      this.#track(socket);
      this.#metrics?.count(socket, false);
      sniffConnection(socket, this.#sniff);
    });
  }

  #createShared(): Server {
    const secure = this.#createSecure();
    return createServer(SERVER_OPTIONS, (socket) => {
      this.#track(socket);
      sniffTls(socket, this.#sniff.timeoutMs, (sniffed, isTls) => {
        // node:tls consumes the buffered bytes, then reads from the underlying handle.
        if (isTls) {
          secure.emit('connection', sniffed);
          return;
        }
        this.#metrics?.count(sniffed, false);
        sniffConnection(sniffed, this.#sniff);
        sniffed.resume();
      });
    });
  }

  #createSecure(): Server {
    const { tls, logger, endpoint = 'client' } = this.#options;
    if (tls === undefined) {
      throw new ListenError('cannot listen on TLS: KeyFile and CertFile are not presented');
    }
    this.#files ??= this.#openFiles(tls);
    return createTlsServer({
      tls,
      files: this.#files,
      logger,
      endpoint,
      speaksHttp2: this.#context.handlers.grpc !== undefined,
      onAccepted: (socket) => this.#track(socket),
      onConnection: (socket) => {
        this.#track(socket);
        this.#metrics?.count(socket, true);
        sniffConnection(socket, this.#sniff);
      },
    });
  }

  #openFiles(tls: TlsOptions): TlsFiles {
    const { clock, logger, registry, endpoint = 'client' } = this.#options;
    if (registry === undefined) return new TlsFiles(tls, clock, logger);
    const files = new TlsFiles(tls, clock, logger, new TlsMetrics(registry, endpoint, clock));
    registry.beforePrint(() => files.refresh());
    return files;
  }

  #track(socket: Socket): void {
    if (this.#closing) {
      socket.destroy();
      return;
    }
    this.#connections.set(socket, undefined);
    // An error only ends this socket. The "close" handler cleans up.
    socket.on('error', (error) => {
      this.#context.logger.debug('connection failed', { error: error.message });
    });
    socket.on('close', () => this.#forget(socket));
    this.#startTimer();
  }

  #forget(socket: Socket): void {
    this.#connections.delete(socket);
    this.#context.idle.forget(socket);
    if (this.#connections.size > 0) return;
    this.#stopTimer();
    this.#onEmpty?.();
  }

  #serve(socket: Socket, connection: ServedConnection | undefined): void {
    this.#connections.set(socket, connection);
    if (this.#closing) connection?.drain();
  }

  #release(socket: Socket, connection: ServedConnection | undefined): void {
    if (connection !== undefined) connection.drain();
    // A connection that has sent nothing can be closed immediately.
    else if (socket.bytesRead === 0) socket.destroy();
    // A probe that has given up looks half-closed, and its check may outlast the grace period.
    if (socket.readableEnded) socket.end();
    else socket.once('end', () => socket.end());
  }

  async #emptied(graceMs: number): Promise<void> {
    if (this.#connections.size === 0 || graceMs <= 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onEmpty = resolve;
    await within(graceMs, promise);
  }

  #startTimer(): void {
    const { grpc, http } = this.#context.handlers;
    if ((grpc ?? http) !== undefined && this.#timer === undefined) this.#planTick();
  }

  #planTick(): void {
    const delayMs = this.#calls?.isAwaitingTicks ? TICK_MS : untilSharedTickMs();
    this.#timer = setTimeout(() => this.#tick(), delayMs).unref();
  }

  #tick(): void {
    this.#planTick();
    this.#calls?.tick();
    const nowMs = this.#context.clock.monotonicMs();
    this.#memory.tick(nowMs);
    if (nowMs - this.#tickedMs < CONNECTION_TICK_MS) return;
    this.#tickedMs = nowMs;
    for (const connection of this.#connections.values()) connection?.tick?.();
  }

  #stopTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}

async function bind(server: Server, target: ListenTarget, reusePort: boolean): Promise<void> {
  const address = target.kind === 'tcp' ? tcpAddress(target) : target.path;
  if (target.kind === 'unix') removeStaleSocket(target.path);
  try {
    if (target.kind === 'unix') await startListening(server, { path: target.path });
    else await bindTcp(server, { host: target.host, port: target.port, reusePort });
  } catch (cause) {
    throw listenErrorFrom(target.kind, address, cause);
  }
}

/** Like Go, treat 0.0.0.0 as both IPv4 and IPv6 where the machine supports it. */
async function bindTcp(server: Server, place: SocketPlace): Promise<void> {
  if (place.host !== '0.0.0.0') return await startListening(server, place);
  try {
    await startListening(server, { ...place, host: '::' });
  } catch (cause) {
    if (!hasCode(cause, 'EAFNOSUPPORT', 'EADDRNOTAVAIL')) throw cause;
    await startListening(server, place);
  }
}

async function startListening(server: Server, place: SocketPlace): Promise<void> {
  await once(server.listen(place, LISTEN_BACKLOG), 'listening');
}

/** Whether the targets share an address and differ in TLS. Port 0 never matches. */
function isTwin(one: ListenTarget, other: ListenTarget): boolean {
  if (one.secure === other.secure) return false;
  if (one.kind === 'unix') return other.kind === 'unix' && one.path === other.path;
  return other.kind === 'tcp' && one.host === other.host && one.port === other.port && one.port > 0;
}

function tcpAddress(target: { readonly host: string; readonly port: number }): string {
  const host = target.host.includes(':') ? `[${target.host}]` : target.host;
  return `${host}:${target.port}`;
}

// etcd: client/pkg/transport/unix_listener.go also removes a killed server's socket file.
function removeStaleSocket(path: string): void {
  try {
    unlinkSync(path);
  } catch (cause) {
    if (hasCode(cause, 'ENOENT')) return;
    throw listenErrorFrom('unix', path, cause);
  }
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => {
    // The only possible error is that the server was not listening, which is fine.
    server.close(() => resolve());
  });
}
