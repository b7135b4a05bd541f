// The gRPC channels of one endpoint: tracks their state, reconnects, and starts calls.

import { createSecureContext } from 'node:tls';
import {
  ChannelCredentials,
  type ClientDuplexStream,
  type ClientOptions,
  type ClientReadableStream,
  connectivityState,
  type Metadata,
} from '@grpc/grpc-js';
import { GrpcStatus } from '../lib/base/errors.ts';
import type { HttpProxy } from '../lib/process/proxy-rules.ts';
import { clearTimeout, setTimeout } from '../lib/process/real-timers.ts';
import { systemContext } from '../lib/process/system-cas.ts';
import { readPemFile } from '../lib/process/text-file.ts';
import { dialOptions } from '../lib/process/tls-options.ts';
import { checkCallerBlocks } from '../lib/process/tls-problems.ts';
import { whenAborted } from './abort-listeners.ts';
import { checkOptions } from './arguments.ts';
import { Channel, cancelCall } from './channel.ts';
import { ClientError, canceled, toCallFailure } from './client-error.ts';
import { ClosableCredentials } from './closable-credentials.ts';
import { publishConnection } from './diagnostics.ts';
import { badAddress, type DialFailure, findDialFailure } from './dial-failure.ts';
import { type Endpoint, isSecure, parseEndpoint } from './endpoint.ts';
import { openTunnel, proxyFor, proxyOptions } from './http-proxy.ts';
import {
  CHANNEL_CALLS_MAX,
  KEEP_ALIVE_TIME_MS,
  KEEP_ALIVE_TIMEOUT_MS,
  PROBE_INTERVAL_MS,
  RECEIVE_BYTES_MAX,
  RECONNECT_WAIT_MAX_MS,
  RECONNECT_WAIT_MS,
  STUCK_CHECK_MS,
} from './limits.ts';
import type { Method } from './method.ts';
import { TLS_OPTIONS } from './option-shapes.ts';
import { asBuffer } from './printable.ts';
import { withoutAddressInSni } from './server-name.ts';
import type { MonitoredCall } from './stall-monitor.ts';
import type { TlsOptions, TlsSource } from './tls.ts';

export interface ConnectionOptions {
  readonly tls?: TlsSource | undefined;
  /** Pings the server after this long without traffic. */
  readonly keepAliveTimeMs?: number | undefined;
  readonly keepAliveTimeoutMs?: number | undefined;
  readonly keepAliveWithoutCalls?: boolean | undefined;
  readonly sendBytesMax: number;
  readonly receiveBytesMax?: number | undefined;
  readonly grpcOptions?: object | undefined;
  /** Called each time the cause of a connection failure is determined. */
  readonly onDialFailure?: ((failure: DialFailure) => void) | undefined;
}

/** A call that is about to be made. */
export interface CallContext {
  readonly metadata: Metadata;
  /** Milliseconds since the epoch; Infinity for none. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The token in the metadata. */
  readonly token?: string | undefined;
  /** The caller supplied the token, so the client cannot renew it. */
  readonly isTokenGiven?: boolean;
  readonly grpcOptions?: object | undefined;
}

/** Unary calls that wait for other clients. The gRPC proxy passes them on. */
const WAITING_PATHS: ReadonlySet<string> = new Set([
  '/v3lockpb.Lock/Lock',
  '/v3electionpb.Election/Campaign',
]);

/** Connections whose TLS options cannot change share their parsed form, which takes 30 KB. */
const SHARED_CREDENTIALS: WeakMap<TlsOptions, ChannelCredentials> = new WeakMap();

export class Connection {
  readonly endpoint: Endpoint;
  /** A call failed here, so other members are preferred until this time. */
  suspectUntilMs: number;
  #channel: Channel;
  /** For the calls that may last, once `#channel` has many. */
  readonly #further: Set<Channel> = new Set();
  /** Set for as long as the channel is not connected. */
  #stuckCheck: NodeJS.Timeout | undefined = undefined;
  readonly #channelOptions: ClientOptions;
  readonly #sendBytesMax: number;
  readonly #options: ConnectionOptions;
  readonly #onReady: () => void;
  readonly #closing: AbortController;
  readonly #proxy: HttpProxy | undefined;
  #tls: TlsOptions | undefined;
  #credentials: ChannelCredentials;
  #watching: boolean;
  #ready: boolean;
  #dialFailure: DialFailure | undefined;
  #probedMs: number;

  /** `onReady` is called whenever the channel becomes usable. */
  constructor(endpoint: string, options: ConnectionOptions, onReady: () => void) {
    this.endpoint = parseEndpoint(endpoint);
    this.suspectUntilMs = 0;
    this.#closing = new AbortController();
    this.#tls = typeof options.tls === 'function' ? options.tls() : options.tls;
    checkOptions(this.#tls ?? {}, TLS_OPTIONS, 'tls');
    this.#credentials = credentialsOf(this.endpoint, this.#tls);
    const channel = channelOptions(this.endpoint, options, this.#tls);
    const proxy =
      channel['grpc.enable_http_proxy'] === 0 ? undefined : proxyFor(this.endpoint, process.env);
    this.#proxy = proxy;
    this.#channelOptions = { ...channel, ...proxyOptions(this.endpoint, proxy) };
    this.#channel = this.#openChannel();
    this.#sendBytesMax = options.sendBytesMax;
    this.#options = options;
    this.#onReady = onReady;
    this.#watching = false;
    this.#ready = false;
    this.#dialFailure = badAddress(this.endpoint);
    this.#probedMs = Number.NEGATIVE_INFINITY;
  }

  get ready(): boolean {
    return this.#ready;
  }

  /**
   * Why the member could not be reached when that was last tried; undefined once it has answered.
   */
  get dialFailure(): DialFailure | undefined {
    return this.#dialFailure;
  }

  /** True if the endpoint's address is invalid. */
  get isImpossible(): boolean {
    return this.#dialFailure?.kind === 'badAddress';
  }

  /** Starts to connect; from then on the channel is kept connected. */
  connect(): void {
    if (this.#watching || this.#closing.signal.aborted || this.isImpossible) return;
    this.#watching = true;
    this.#watchState();
  }

  close(): void {
    this.#closing.abort();
    this.#ready = false;
    this.#closeChannel();
    for (const channel of this.#further) channel.close();
  }

  #openChannel(onUsedUp: () => void = () => this.#replaceChannel()): Channel {
    const proxy = this.#proxy;
    const { target } =
      proxy === undefined ? this.endpoint : parseEndpoint(`${proxy.host}:${proxy.port}`);
    const gate = new ClosableCredentials(this.#credentials, () => this.#reloadTls());
    return new Channel(target, gate, this.#channelOptions, onUsedUp);
  }

  /** On a full connection, all further calls would wait for one that may never end. */
  #channelWithRoom(): Channel {
    if (this.#channel.callCount < CHANNEL_CALLS_MAX || this.#closing.signal.aborted) {
      return this.#channel;
    }
    for (const channel of this.#further) if (channel.callCount < CHANNEL_CALLS_MAX) return channel;
    const channel: Channel = this.#openChannel(() => this.#further.delete(channel));
    this.#further.add(channel);
    return channel;
  }

  #replaceChannel(): void {
    this.#channel = this.#openChannel();
    this.#watchState();
  }

  #closeChannel(): void {
    this.#channel.close();
    this.#endStuckCheck();
  }

  unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    context: CallContext,
    monitored?: MonitoredCall,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      if (context.signal?.aborted === true) throw canceled(context.signal.reason);
      const message = this.#encoded(method, request);
      const channel = WAITING_PATHS.has(method.path) ? this.#channelWithRoom() : this.#channel;
      const call = channel.client.makeUnaryRequest(
        method.path,
        asBuffer,
        method.decode,
        message,
        context.metadata,
        { ...context.grpcOptions, deadline: context.deadlineMs },
        (error, response) => {
          channel.noteEnd(call, error);
          context.signal?.removeEventListener('abort', onAbort);
          if (response !== undefined) this.#dialFailure = undefined;
          if (error !== null) reject(toCallFailure(error));
          else if (response === undefined) {
            reject(new ClientError(GrpcStatus.internal, 'no response', { origin: 'server' }));
          } else resolve(response);
        },
      );
      channel.noteStart();
      const onAbort = (): void => cancelCall(call);
      context.signal?.addEventListener('abort', onAbort, { once: true });
      if (monitored === undefined) return;
      monitored.abandon = (failure) => {
        reject(failure);
        call.cancel();
      };
    });
  }

  serverStream<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    context: CallContext,
  ): ClientReadableStream<Response> {
    const channel = this.#channelWithRoom();
    const call = channel.client.makeServerStreamRequest(
      method.path,
      asBuffer,
      method.decode,
      this.#encoded(method, request),
      context.metadata,
      { ...context.grpcOptions, deadline: context.deadlineMs },
    );
    follow(channel, call, context.signal);
    return call;
  }

  bidiStream<Request, Response>(
    method: Method<Request, Response>,
    context: CallContext,
  ): ClientDuplexStream<Request, Response> {
    const channel = this.#channelWithRoom();
    const call = channel.client.makeBidiStreamRequest<Request, Response>(
      method.path,
      (request) => asBuffer(method.encode(request)),
      method.decode,
      context.metadata,
      { ...context.grpcOptions, deadline: context.deadlineMs },
    );
    follow(channel, call, context.signal);
    // A closed channel waits for its calls to finish, and these streams never do.
    cancelOnAbort(call, this.#closing.signal);
    return call;
  }

  #encoded<Request, Response>(method: Method<Request, Response>, request: Request): Uint8Array {
    const message = method.encode(request);
    if (message.length <= this.#sendBytesMax) return message;
    throw new ClientError(
      GrpcStatus.resourceExhausted,
      `trying to send message larger than max (${message.length} vs. ${this.#sendBytesMax})`,
      { origin: 'server' },
    );
  }

  #reloadTls(): ChannelCredentials {
    const source = this.#options.tls;
    if (typeof source !== 'function') return this.#credentials;
    try {
      const tls = source();
      this.#credentials = credentialsOf(this.endpoint, tls);
      this.#tls = tls;
    } catch (error) {
      // Certificate and key files are renewed one after the other, so they may briefly not match.
      publishConnection({ endpoint: this.endpoint.text, kind: 'tlsReloadFailed', error });
    }
    return this.#credentials;
  }

  /** Tracks the channel's state for its lifetime, and makes an idle channel connect. */
  #watchState(): void {
    const channel = this.#channel.client.getChannel();
    const state = channel.getConnectivityState(true);
    const wasReady = this.#ready;
    this.#ready = state === connectivityState.READY;
    if (this.#ready !== wasReady) {
      publishConnection({
        endpoint: this.endpoint.text,
        kind: wasReady ? 'disconnected' : 'connected',
      });
    }
    if (this.#ready) {
      this.#channel.gate.noteConnected();
      this.#endStuckCheck();
    } else if (this.#stuckCheck === undefined) this.#startStuckCheck();
    if (this.#ready && !wasReady) this.#onReady();
    // A member that refuses our certificate is connected for a moment.
    if (state === connectivityState.TRANSIENT_FAILURE || (wasReady && !this.#ready)) this.#probe();
    channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () => {
      if (!this.#closing.signal.aborted && channel === this.#channel.client.getChannel())
        this.#watchState();
    });
  }

  /**
   * grpc-js sets no limit on an attempt to connect, and cannot be told to end one. So the channel
   * is replaced, but only when a fresh connection succeeds: each one that is given up leaves a
   * socket until the kernel ends it, and on a slow line no attempt would ever finish.
   */
  #startStuckCheck(): void {
    const check = setTimeout(() => {
      void this.#tryConnection().then((failure) => {
        if (this.#stuckCheck !== check || this.#closing.signal.aborted) return;
        if (failure !== undefined) return this.#startStuckCheck();
        this.#closeChannel();
        this.#replaceChannel();
      });
    }, STUCK_CHECK_MS).unref();
    this.#stuckCheck = check;
  }

  #endStuckCheck(): void {
    clearTimeout(this.#stuckCheck);
    this.#stuckCheck = undefined;
  }

  #tryConnection(): Promise<DialFailure | undefined> {
    const { signal } = this.#closing;
    const proxy = this.#proxy;
    const tunnel = proxy && (() => openTunnel(this.endpoint, proxy, signal));
    return findDialFailure(this.endpoint, this.#tls, signal, tunnel);
  }

  /** Determines why the connection fails, in parallel with the next attempt of grpc-js. */
  #probe(): void {
    const nowMs = performance.now();
    if (nowMs < this.#probedMs + PROBE_INTERVAL_MS) return;
    this.#probedMs = nowMs;
    const { onDialFailure } = this.#options;
    void this.#tryConnection().then((failure) => {
      if (this.#closing.signal.aborted) return;
      this.#dialFailure = failure;
      if (onDialFailure === undefined) return;
      if (failure !== undefined) onDialFailure(failure);
      this.#probeLater();
    });
  }

  /** The channel keeps its state while its attempts fail, so no event would lead to a probe. */
  #probeLater(): void {
    const probedMs = this.#probedMs;
    setTimeout(() => {
      if (this.#ready || this.#closing.signal.aborted || this.#probedMs !== probedMs) return;
      this.#probedMs = Number.NEGATIVE_INFINITY;
      this.#probe();
    }, PROBE_INTERVAL_MS).unref();
  }
}

function follow(channel: Channel, call: ClientReadableStream<unknown>, signal?: AbortSignal): void {
  channel.noteStart();
  call.once('status', (status) => channel.noteEnd(call, status));
  cancelOnAbort(call, signal);
}

function cancelOnAbort(
  call: { cancel(): void; once(event: 'status', listener: () => void): unknown },
  signal: AbortSignal | undefined,
): void {
  if (signal === undefined) return;
  const remove = whenAborted(signal, () => cancelCall(call));
  // Unlike 'close', this event also fires for a stream that is not read to its end.
  call.once('status', remove);
}

function channelOptions(
  endpoint: Endpoint,
  options: ConnectionOptions,
  tls: TlsOptions | undefined,
): ClientOptions {
  return {
    'grpc.default_authority': endpoint.authority,
    // Subchannels shared with other clients would also share their reconnect backoff.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.initial_reconnect_backoff_ms': RECONNECT_WAIT_MS,
    'grpc.max_reconnect_backoff_ms': RECONNECT_WAIT_MAX_MS,
    // Caller decides on retries, because it knows which calls are safe to repeat.
    'grpc.enable_retries': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.max_send_message_length': options.sendBytesMax,
    'grpc.max_receive_message_length': options.receiveBytesMax ?? RECEIVE_BYTES_MAX,
    'grpc.keepalive_time_ms': options.keepAliveTimeMs ?? KEEP_ALIVE_TIME_MS,
    'grpc.keepalive_timeout_ms': options.keepAliveTimeoutMs ?? KEEP_ALIVE_TIMEOUT_MS,
    ...(options.keepAliveWithoutCalls === true ? { 'grpc.keepalive_permit_without_calls': 1 } : {}),
    ...(tls?.serverName === undefined ? {} : { 'grpc.ssl_target_name_override': tls.serverName }),
    ...options.grpcOptions,
  };
}

/** Throws if the certificate and the key do not match. */
function credentialsOf(endpoint: Endpoint, tls: TlsOptions | undefined): ChannelCredentials {
  if (!isSecure(endpoint, tls !== undefined)) return ChannelCredentials.createInsecure();
  const isFixed = Object.isFrozen(tls) && !Object.values(tls ?? {}).some(ArrayBuffer.isView);
  if (tls === undefined || !isFixed) return secureCredentials(tls);
  const shared = SHARED_CREDENTIALS.get(tls) ?? secureCredentials(tls);
  SHARED_CREDENTIALS.set(tls, shared);
  return shared;
}

function secureCredentials(tls: TlsOptions = {}): ChannelCredentials {
  if ((tls.key === undefined) !== (tls.cert === undefined)) {
    throw new Error('a client certificate needs both tls.cert and tls.key');
  }
  checkCallerBlocks(tls, (part) => `tls.${part}`);
  const { GRPC_DEFAULT_SSL_ROOTS_FILE_PATH: rootsFile, GRPC_SSL_CIPHER_SUITES: ciphers } =
    process.env;
  const roots = tls.ca === undefined && rootsFile ? readPemFile(rootsFile) : undefined;
  const options = dialOptions({ ...tls, ca: tls.ca ?? roots }, { ciphers });
  // The transport's own variable replaces the default CAs, unless Go's variables name some too.
  const addsRoots = roots && (process.env['SSL_CERT_FILE'] || process.env['SSL_CERT_DIR']);
  const context = addsRoots
    ? systemContext(options)
    : (options.secureContext ?? createSecureContext(options));
  const { checkServerIdentity } = options;
  const verify = { checkServerIdentity, rejectUnauthorized: tls.skipVerify !== true };
  return withoutAddressInSni(ChannelCredentials.createFromSecureContext(context, verify));
}
