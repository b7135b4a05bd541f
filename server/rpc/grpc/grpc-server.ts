// The gRPC server: the method table, shared options, deadlines and shutdown. It is independent of
// sockets and services; server/listen opens a session per connection and calls `tick`.

import { assert } from '../../../lib/base/assert.ts';
import { BodyBudget, HeldBody } from '../../../lib/base/body-budget.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import { addressOwner } from '../../../lib/base/fair-share.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { type ConnectionBudget, ResponseBudget } from '../../../lib/base/response-budget.ts';
import { FIRST_WINDOW_BYTES } from '../../http2/limits.ts';
import type { ConnectionOptions } from '../../http2/types.ts';
import { UploadGate } from '../../http2/upload-gate.ts';
import { DeadlineWheel } from './deadline-wheel.ts';
import { DecompressQueue } from './decompress-queue.ts';
import { type ByteMetrics, buildByteMetrics, buildMethodMetrics } from './grpc-metrics.ts';
import { GrpcSession } from './grpc-session.ts';
import type { BodyOpener, SessionConnection, SessionServer } from './host.ts';
import type { KeepaliveOptions } from './keepalive.ts';
import {
  DEFAULT_KEEPALIVE_INTERVAL_MS,
  DEFAULT_KEEPALIVE_MIN_TIME_MS,
  DEFAULT_KEEPALIVE_TIMEOUT_MS,
  DEFAULT_MESSAGE_BYTES_MAX,
  DEFAULT_RESPONSE_BYTES_MAX,
  KEEPALIVE_TICK_MS,
} from './limits.ts';
import { LocalCalls } from './local-calls.ts';
import { MessageFeeds } from './message-feed.ts';
import type { MethodEntry, MethodTables } from './request-head.ts';
import {
  type AnyCall,
  type FinishObserver,
  type GrpcPeer,
  type Interceptor,
  type ServiceTable,
  UNKNOWN_STATS,
  type UnaryCall,
} from './types.ts';
import { WriteGate } from './write-gate.ts';

export interface RequestPacing {
  /** Large requests that are arriving. */
  readonly uploadBytes: number;
  /** Writes that have begun and not ended. */
  readonly writeBytes: number;
  /** Whether a method writes, and so ends soon whatever other clients do. */
  readonly isWrite: (path: string) => boolean;
}

export interface GrpcServerOptions {
  readonly clock: Clock;
  readonly logger?: Logger;
  /** Without a registry, metrics are counted but not exposed. */
  readonly registry?: MetricRegistry;
  /** True adds grpc_server_handling_seconds (--metrics extensive). */
  readonly extensiveMetrics?: boolean;
  /** Largest request message: --max-request-bytes + GRPC_OVERHEAD_BYTES. */
  readonly messageBytesMax?: number;
  /** The budget for unread responses across all connections. */
  readonly unreadResponseBytes?: number;
  /** Makes large requests wait through flow control (default: none waits). */
  readonly pacing?: RequestPacing;
  readonly keepalive?: Partial<KeepaliveOptions>;
  /** Unary calls that take longer are logged. */
  readonly slowCallMs?: number;
  /** By default unfinished requests share one budget by address. */
  readonly openBody?: BodyOpener;
  readonly interceptor?: Interceptor;
  readonly onFinished?: FinishObserver;
  readonly connection?: ConnectionOptions;
}

export class GrpcServer implements SessionServer {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly wheel: DeadlineWheel;
  readonly compressed: DecompressQueue = new DecompressQueue();
  readonly bytes: ByteMetrics;
  readonly messageBytesMax: number;
  readonly budget: ResponseBudget;
  readonly feeds: MessageFeeds;
  readonly uploads: UploadGate;
  readonly writes: WriteGate;
  readonly openBody: BodyOpener;
  readonly keepalive: KeepaliveOptions;
  readonly connectionOptions: ConnectionOptions;
  readonly tables: MethodTables;
  /** In-process calls. */
  readonly local: LocalCalls;
  readonly #methods: Map<string, MethodEntry> = new Map();
  readonly #services: Set<string> = new Set();
  readonly #registry: MetricRegistry;
  readonly #extensiveMetrics: boolean;
  readonly #interceptor: Interceptor | undefined;
  readonly #onFinished: FinishObserver | undefined;
  readonly #sessions: Set<GrpcSession> = new Set();
  readonly #pacing: RequestPacing | undefined;
  readonly #slowCallMs: number;
  #keepaliveMs: number;

  constructor(options: GrpcServerOptions) {
    this.clock = options.clock;
    this.logger = options.logger ?? SILENT_LOGGER;
    this.wheel = new DeadlineWheel(options.clock.monotonicMs());
    this.#registry = options.registry ?? new MetricRegistry();
    this.bytes = buildByteMetrics(this.#registry);
    this.messageBytesMax = options.messageBytesMax ?? DEFAULT_MESSAGE_BYTES_MAX;
    this.budget = new ResponseBudget(options.unreadResponseBytes ?? DEFAULT_RESPONSE_BYTES_MAX);
    this.feeds = new MessageFeeds(options.clock, this.budget);
    this.#pacing = options.pacing;
    this.uploads = new UploadGate(options.pacing?.uploadBytes ?? Number.POSITIVE_INFINITY);
    this.writes = new WriteGate(options.pacing?.writeBytes ?? Number.POSITIVE_INFINITY);
    const bodies = new BodyBudget(Math.max(DEFAULT_RESPONSE_BYTES_MAX, this.messageBytesMax));
    this.openBody =
      options.openBody ??
      (({ peer }, evict) => new HeldBody(bodies, addressOwner(peer.remoteAddress), evict));
    this.keepalive = {
      minTimeMs: DEFAULT_KEEPALIVE_MIN_TIME_MS,
      permitWithoutStream: false,
      intervalMs: DEFAULT_KEEPALIVE_INTERVAL_MS,
      timeoutMs: DEFAULT_KEEPALIVE_TIMEOUT_MS,
      ...options.keepalive,
    };
    this.connectionOptions = {
      ...(options.pacing && { streamWindowBytes: FIRST_WINDOW_BYTES }),
      ...options.connection,
    };
    this.tables = { methods: this.#methods, services: this.#services };
    this.local = new LocalCalls(this);
    this.#extensiveMetrics = options.extensiveMetrics ?? false;
    this.#interceptor = options.interceptor;
    this.#onFinished = options.onFinished;
    this.#slowCallMs = options.slowCallMs ?? Number.POSITIVE_INFINITY;
    this.#keepaliveMs = options.clock.monotonicMs();
  }

  /** Open connections. */
  get sessionCount(): number {
    return this.#sessions.size;
  }

  /** Unfinished calls, including in-process ones. */
  get callCount(): number {
    let count = this.local.count;
    for (const session of this.#sessions) count += session.callCount;
    return count;
  }

  /** While this is false, `tick` need only be called every SHARED_TICK_MS. */
  get isAwaitingTicks(): boolean {
    return !this.wheel.isEmpty || this.budget.isWanted || this.uploads.isAwaitingTicks;
  }

  /** Registers methods. Call before the first connection, once per path. */
  register(table: ServiceTable): void {
    for (const [path, method] of Object.entries(table)) {
      const slash = path.lastIndexOf('/');
      assert(path.startsWith('/') && slash > 1, `malformed method path ${path}`);
      assert(!this.#methods.has(path), `method ${path} is registered twice`);
      const service = path.slice(1, slash);
      const name = { service, name: path.slice(slash + 1), kind: method.kind };
      const metrics = buildMethodMetrics(this.#registry, name, this.#extensiveMetrics);
      this.#methods.set(path, {
        path,
        method,
        metrics,
        isWrite: this.#pacing?.isWrite(path) ?? false,
      });
      this.#services.add(service);
    }
  }

  /** Creates the session of a new connection. Its responses are charged to `room`. */
  openSession(
    peer: GrpcPeer,
    connection: SessionConnection,
    budget: ConnectionBudget,
  ): GrpcSession {
    const session = new GrpcSession(this, peer, connection, budget);
    this.#sessions.add(session);
    return session;
  }

  /** Ends calls past their deadline and keeps connections alive; every DEADLINE_TICK_MS or so. */
  tick(): void {
    const nowMs = this.clock.monotonicMs();
    this.wheel.advance(nowMs);
    this.feeds.retry();
    this.uploads.tick();
    this.budget.admit();
    if (nowMs - this.#keepaliveMs < KEEPALIVE_TICK_MS) return;
    this.#keepaliveMs = nowMs;
    for (const session of this.#sessions) session.tickKeepalive(nowMs);
    this.local.tick();
  }

  /** Ends the streaming calls for shutdown, since they would otherwise run forever. */
  stopStreams(status: GrpcStatusCode, message: string): void {
    for (const session of this.#sessions) session.stopStreams(status, message);
    this.local.stopStreams(status, message);
  }

  admit(call: AnyCall): boolean {
    return this.#interceptor === undefined || this.#interceptor(call);
  }

  onCallFinished(call: AnyCall, entry: MethodEntry, status: GrpcStatusCode): void {
    const spanMs = this.clock.monotonicMs() - call.startedMs;
    entry.metrics.handlingSeconds?.observe(spanMs / 1000);
    if (this.#onFinished !== undefined) this.#onFinished(call, status);
    if (spanMs > this.#slowCallMs && call.kind === 'unary') this.#warnSlowCall(call, spanMs);
  }

  onSessionClosed(session: GrpcSession): void {
    this.#sessions.delete(session);
  }

  /** etcd: v3rpc/interceptor.go logExpensiveRequestStats. */
  #warnSlowCall(call: UnaryCall, spanMs: number): void {
    const stats = call.content?.stats() ?? UNKNOWN_STATS;
    this.logger.warn('request stats', {
      'start time': new Date(this.clock.wallMs() - spanMs).toISOString(),
      'time spent': `${spanMs.toFixed(3)}ms`,
      remote: call.peer.remoteAddress,
      'response type': call.path,
      'request count': stats.requestCount,
      'request size': stats.requestBytes,
      'response count': stats.responseCount,
      'response size': stats.responseBytes,
      'request content': stats.requestContent,
    });
  }
}
