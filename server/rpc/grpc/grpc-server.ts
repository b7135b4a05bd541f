// The gRPC server: the method table, shared options, deadlines and shutdown. It is independent of
// sockets and services; server/listen opens a session per connection and calls `tick`.

import { assert } from '../../../lib/base/assert.ts';
import { ClientMemory, type PoolLimits } from '../../../lib/base/client-memory.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import { addressOwner } from '../../../lib/base/fair-share.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { FIRST_WINDOW_BYTES } from '../../http2/limits.ts';
import type { ConnectionOptions } from '../../http2/types.ts';
import { Upload } from '../../http2/upload.ts';
import { DeadlineWheel } from './deadline-wheel.ts';
import { DecompressQueue } from './decompress-queue.ts';
import { DelayedCalls } from './delayed-calls.ts';
import { type ByteMetrics, buildByteMetrics, buildMethodMetrics } from './grpc-metrics.ts';
import { GrpcSession } from './grpc-session.ts';
import type { CallClient, SessionConnection, SessionServer, UploadOpener } from './host.ts';
import type { KeepaliveOptions } from './keepalive.ts';
import { LocalCalls } from './local-calls.ts';
import { MessageFeeds } from './message-feed.ts';
import type { MethodEntry, MethodTables } from './request-head.ts';
import {
  type AnyCall,
  type FinishObserver,
  type GrpcPeer,
  type Interceptor,
  type MessageTap,
  type ServiceTable,
  UNKNOWN_STATS,
  type UnaryCall,
} from './types.ts';

/**
 * etcd: server/etcdserver/api/v3rpc/grpc.go grpcOverheadBytes: room above --max-request-bytes for
 * the envelope.
 */
const GRPC_OVERHEAD_BYTES = 512 * 1024;

/** --max-request-bytes default (1.5 MiB) plus the overhead. */
const DEFAULT_MESSAGE_BYTES_MAX = 1.5 * 1024 * 1024 + GRPC_OVERHEAD_BYTES;

/** Keepalive ages are counted in seconds and hours, so once a second is exact enough. */
const KEEPALIVE_TICK_MS = 1000;

/** etcd: --grpc-keepalive-min-time. Pings closer together than this are counted as strikes. */
const DEFAULT_KEEPALIVE_MIN_TIME_MS = 5_000;

/** etcd: --grpc-keepalive-interval. */
export const DEFAULT_KEEPALIVE_INTERVAL_MS: number = 2 * 60 * 60 * 1000;

/** etcd: --grpc-keepalive-timeout. */
export const DEFAULT_KEEPALIVE_TIMEOUT_MS: number = 20_000;

/**
 * The default limit of unread responses, and of unfinished requests. It fits a few of the largest
 * common ranges within the 2 GiB of a small member.
 */
const DEFAULT_POOL_BYTES = 256 * 1024 * 1024;

export interface GrpcServerOptions {
  readonly clock: Clock;
  readonly logger?: Logger;
  /** Without a registry, metrics are counted but not exposed. */
  readonly registry?: MetricRegistry;
  /** True adds grpc_server_handling_seconds (--metrics extensive). */
  readonly extensiveMetrics?: boolean;
  /** Largest request message: --max-request-bytes + GRPC_OVERHEAD_BYTES. */
  readonly messageBytesMax?: number;
  /** The limits of the memory pools. By default, only requests and responses have one. */
  readonly memory?: PoolLimits;
  /** The time limit of calls that are delayed while writes fail (default: none). */
  readonly requestTimeoutMs?: number;
  readonly keepalive?: Partial<KeepaliveOptions>;
  /** Unary calls that take longer are logged. */
  readonly slowCallMs?: number;
  /** Is given the unary calls that take longer than its threshold. */
  readonly tracer?: { readonly thresholdMs: number; trace(call: UnaryCall, endMs: number): void };
  /** Charges an unfinished request to an owner (default: the client's address). */
  readonly openUpload?: UploadOpener;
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
  taps: readonly MessageTap[] = [];
  readonly messageBytesMax: number;
  readonly memory: ClientMemory;
  readonly feeds: MessageFeeds;
  readonly delayed: DelayedCalls;
  readonly openUpload: UploadOpener;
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
  readonly #slowCallMs: number;
  readonly #tracer: GrpcServerOptions['tracer'];
  #keepaliveMs: number;

  constructor(options: GrpcServerOptions) {
    this.clock = options.clock;
    this.logger = options.logger ?? SILENT_LOGGER;
    this.wheel = new DeadlineWheel(options.clock.monotonicMs());
    this.#registry = options.registry ?? new MetricRegistry();
    this.bytes = buildByteMetrics(this.#registry);
    this.messageBytesMax = options.messageBytesMax ?? DEFAULT_MESSAGE_BYTES_MAX;
    const requests = Math.max(DEFAULT_POOL_BYTES, this.messageBytesMax);
    const limits = { requests, responses: DEFAULT_POOL_BYTES, ...options.memory };
    this.memory = new ClientMemory(limits, setImmediate);
    this.feeds = new MessageFeeds(options.clock, this.memory);
    this.delayed = new DelayedCalls(options.requestTimeoutMs ?? Number.POSITIVE_INFINITY);
    this.openUpload =
      options.openUpload ??
      (({ peer }, refuse) => new Upload(this.memory, addressOwner(peer.remoteAddress), refuse));
    this.keepalive = {
      minTimeMs: DEFAULT_KEEPALIVE_MIN_TIME_MS,
      permitWithoutStream: false,
      intervalMs: DEFAULT_KEEPALIVE_INTERVAL_MS,
      timeoutMs: DEFAULT_KEEPALIVE_TIMEOUT_MS,
      ...options.keepalive,
    };
    this.connectionOptions = {
      ...(limits.uploads !== undefined && { streamWindowBytes: FIRST_WINDOW_BYTES }),
      ...options.connection,
    };
    this.tables = { methods: this.#methods, services: this.#services };
    this.local = new LocalCalls(this);
    this.#extensiveMetrics = options.extensiveMetrics ?? false;
    this.#interceptor = options.interceptor;
    this.#onFinished = options.onFinished;
    this.#tracer = options.tracer;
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
    return !this.wheel.isEmpty;
  }

  /** The open streaming calls. They may come and go during the iteration. */
  *streams(): Iterable<AnyCall> {
    for (const { streams } of [this.local, ...this.#sessions]) {
      for (const call of streams) yield call.asCall();
    }
  }

  /** The peers of the open connections. They may come and go during the iteration. */
  *peers(): Iterable<GrpcPeer> {
    for (const { peer } of this.#sessions) yield peer;
  }

  /** Returns the function that removes the tap. */
  addTap(tap: MessageTap): () => void {
    this.taps = [...this.taps, tap];
    return () => {
      this.taps = this.taps.filter((other) => other !== tap);
    };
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
      this.#methods.set(path, { path, method, metrics });
      this.#services.add(service);
    }
  }

  /** Creates the session of a new connection. */
  openSession(peer: GrpcPeer, connection: SessionConnection, client: CallClient): GrpcSession {
    const session = new GrpcSession(this, peer, connection, client);
    this.#sessions.add(session);
    return session;
  }

  /** Ends calls past their deadline and keeps connections alive; every DEADLINE_TICK_MS or so. */
  tick(): void {
    const nowMs = this.clock.monotonicMs();
    this.wheel.advance(nowMs);
    this.delayed.expire(nowMs);
    this.memory.tick(nowMs);
    if (nowMs - this.#keepaliveMs < KEEPALIVE_TICK_MS) return;
    this.#keepaliveMs = nowMs;
    for (const session of this.#sessions) session.tickKeepalive(nowMs);
  }

  /** Ends the streaming calls for shutdown, since they would otherwise run forever. */
  stopStreams(
    status: GrpcStatusCode,
    message: string,
    { sparesRenewals = false }: { readonly sparesRenewals?: boolean } = {},
  ): void {
    for (const session of this.#sessions) session.stopStreams(status, message);
    this.local.stopStreams(status, message, sparesRenewals);
  }

  admit(call: AnyCall): boolean {
    return this.#interceptor === undefined || this.#interceptor(call);
  }

  onCallFinished(call: AnyCall, entry: MethodEntry, status: GrpcStatusCode): void {
    const nowMs = this.clock.monotonicMs();
    const spanMs = nowMs - call.startedMs;
    if (call.kind === 'unary' && call.isWrite) this.delayed.onWriteEnded(status, nowMs);
    entry.metrics.handlingSeconds?.observe(spanMs / 1000);
    if (this.#onFinished !== undefined) this.#onFinished(call, status);
    if (call.kind !== 'unary') return;
    if (this.#tracer !== undefined && spanMs > this.#tracer.thresholdMs)
      this.#tracer.trace(call, nowMs);
    if (spanMs > this.#slowCallMs) this.#warnSlowCall(call, spanMs);
  }

  onSessionClosed(session: GrpcSession): void {
    this.#sessions.delete(session);
  }

  /** etcd: v3rpc/interceptor.go logExpensiveRequestStats. */
  #warnSlowCall(call: UnaryCall, spanMs: number): void {
    const stats = call.content?.stats?.() ?? UNKNOWN_STATS;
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
