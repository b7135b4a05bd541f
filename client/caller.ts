// Makes calls: picks a connected member, attaches the user's token, and retries when that is safe.
// Reads are retried when a member is unavailable. A write is sent once, because its response may be
// lost after it took effect. etcd: client/v3/retry_interceptor.go, with the difference that nothing
// is sent before a member is connected.

import { setTimeout as wait } from 'node:timers/promises';
import { type ClientDuplexStream, type ClientReadableStream, Metadata } from '@grpc/grpc-js';
import { backoffMs } from '../lib/base/backoff.ts';
import {
  ERROR_TABLE,
  type EtcdErrorCode,
  GrpcStatus,
  isEtcdError,
  OUT_OF_SERVICE,
} from '../lib/base/errors.ts';
import { API_VERSION } from './api-version.ts';
import { checkOptions } from './arguments.ts';
import { cancelCall } from './channel.ts';
import {
  type CallFailure,
  ClientError,
  canceled,
  deadlineExceeded,
  NO_STREAM_ID,
  toCallFailure,
} from './client-error.ts';
import type { CallContext, Connection } from './connection.ts';
import type { ConnectionPool } from './connection-pool.ts';
import { countAttempt, publishConnection, traced } from './diagnostics.ts';
import type { DialFailure } from './dial-failure.ts';
import { LeaderSearch } from './leader-search.ts';
import {
  RETRY_COUNT_MAX,
  RETRY_JITTER_FRACTION,
  RETRY_WAIT_MAX_MS,
  RETRY_WAIT_MS,
} from './limits.ts';
import type { CallOptions, Method } from './method.ts';
import { CALL_OPTIONS } from './option-shapes.ts';
import { waitOutRefusal } from './refusals.ts';
import type { MonitoredCall } from './stall-monitor.ts';
import type { TokenSource } from './token.ts';
import { within } from './within.ts';

export interface CallerTimeouts {
  readonly dialTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

/** A stream and the member that serves it. */
export interface OpenStream<Stream> {
  readonly call: Stream;
  readonly connection: Connection;
  /** Cancels the call, and closes a connection that was made for it alone. */
  readonly release: () => void;
}

export interface StreamOptions extends CallOptions {
  /** The member to call (default: any of the client's endpoints). */
  readonly endpoint?: string;
}

/**
 * Errors that mean a missing or outdated token, not a lack of permission. The request had no
 * effect, so any call can be retried.
 */
export const TOKEN_REFUSALS: ReadonlySet<EtcdErrorCode> = new Set([
  'invalidAuthToken',
  'authOldRevision',
  'userEmpty',
]);

/** Also returned for a request with an empty user name, where a new token does not help. */
const USER_EMPTY: string = ERROR_TABLE.userEmpty[1];

/**
 * Messages of an unavailable member that did not run the call. grpc-js does not pass on the code of
 * a stream's reset, and has a second text for a refusal while the request is being written.
 */
const NOT_RUN: ReadonlySet<string> = new Set([
  OUT_OF_SERVICE,
  NO_STREAM_ID,
  'Stream refused by server',
  'Write error: Stream closed with error code NGHTTP2_REFUSED_STREAM',
]);

export class Caller {
  readonly pool: ConnectionPool;
  readonly tokens: TokenSource | undefined;
  readonly #timeouts: CallerTimeouts;

  constructor(pool: ConnectionPool, timeouts: CallerTimeouts, tokens: TokenSource | undefined) {
    this.pool = pool;
    this.tokens = tokens;
    this.#timeouts = timeouts;
  }

  /** One call on whichever member is available. */
  unary<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions = {},
  ): Promise<Response> {
    return traced(method.path, (trace) =>
      this.#repeat(method, options, (connection, context, monitored) => {
        countAttempt(trace, connection.endpoint.text);
        return connection.unary(method, request, context, monitored);
      }),
    );
  }

  /** One call on the member at `endpoint`. */
  async unaryAt<Request, Response>(
    endpoint: string,
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions = {},
  ): Promise<Response> {
    const deadlineMs = this.deadlineMs(options);
    return await traced(method.path, (trace) =>
      this.withConnection(endpoint, { ...options, deadlineMs }, async (connection) => {
        for (let attempt = 1; ; attempt++) {
          const context = await this.#context(deadlineMs, options);
          try {
            countAttempt(trace, endpoint);
            return await connection.unary(method, request, context);
          } catch (error) {
            if (toCallFailure(error).message === NO_STREAM_ID && attempt < RETRY_COUNT_MAX)
              continue;
            if (await waitOutRefusal(error, attempt, deadlineMs, options.signal)) continue;
            if (!this.#isTokenStale(error, context) || !mayRenewToken(error, attempt)) throw error;
          }
          await this.#pause(attempt, deadlineMs, options.signal);
        }
      }),
    );
  }

  /** Runs `use` with a connection to `endpoint`, which need not be one of the client's. */
  async withConnection<Result>(
    endpoint: string,
    options: CallOptions & { readonly deadlineMs: number },
    use: (connection: Connection) => Promise<Result>,
  ): Promise<Result> {
    const { deadlineMs, signal } = options;
    const dialTimeoutMs = this.#timeouts.dialTimeoutMs;
    const { connection, giveBack } = this.pool.borrow(endpoint);
    try {
      await this.pool.whenReady(connection, { deadlineMs, dialTimeoutMs, signal });
      return await use(connection);
    } finally {
      giveBack();
    }
  }

  /** Opens a response stream. The caller converts its errors with toCallFailure. */
  async serverStream<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: StreamOptions = {},
  ): Promise<OpenStream<ClientReadableStream<Response>>> {
    const prepared = await this.#prepareStream(method.path, options);
    const { connection, context } = prepared;
    return openStream(connection.serverStream(method, request, context), prepared);
  }

  /**
   * Yields the responses of a read-only stream. Until the first response the stream is retried:
   * with a new token, and once for each endpoint while members are unavailable. With `search`,
   * members that have a leader are tried first.
   */
  async *responses<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    options: StreamOptions,
    search?: LeaderSearch,
  ): AsyncGenerator<Response, void, undefined> {
    const deadlineMs = Date.now() + (options.timeoutMs ?? Number.POSITIVE_INFINITY);
    let hasBegun = false;
    for (let count = 1; ; count++) {
      const timeoutMs = deadlineMs - Date.now();
      const requireLeader = (search ?? options).requireLeader === true;
      const stream = await this.serverStream(method, request, {
        ...options,
        timeoutMs,
        requireLeader,
      });
      try {
        for await (const response of stream.call) {
          hasBegun = true;
          yield response;
        }
        return;
      } catch (error) {
        const failure = toCallFailure(error);
        const isStale = this.reportStreamFailure(stream.connection, failure, options);
        if (hasBegun) throw failure;
        if (await waitOutRefusal(failure, count, deadlineMs, options.signal)) continue;
        if (
          !search?.retries(failure, stream.connection) &&
          !this.#mayReopen(failure, isStale, count)
        )
          throw failure;
      } finally {
        stream.release();
      }
      await this.#pause(count, deadlineMs, options.signal);
    }
  }

  async bidiStream<Request, Response>(
    method: Method<Request, Response>,
    options: StreamOptions = {},
  ): Promise<OpenStream<ClientDuplexStream<Request, Response>>> {
    const prepared = await this.#prepareStream(method.path, options);
    const { connection, context } = prepared;
    return openStream(connection.bidiStream(method, context), prepared);
  }

  /**
   * Records that a stream failed, so that the next one gets a new token or another member. Returns
   * true if the cause was an outdated token or auth revision.
   */
  reportStreamFailure(connection: Connection, error: CallFailure, options?: CallOptions): boolean {
    publishConnection({ endpoint: connection.endpoint.text, kind: 'streamEnded', error });
    if (isUnavailable(error)) this.pool.suspect(connection);
    return options?.token === undefined && this.#isTokenStale(error);
  }

  #mayReopen(failure: CallFailure, isStale: boolean, count: number): boolean {
    if (isStale) return mayRenewToken(failure, count);
    return isUnavailable(failure) && count <= this.pool.endpoints.length;
  }

  async #prepareStream(path: string, options: StreamOptions): Promise<PreparedStream> {
    const deadlineMs = Date.now() + (options.timeoutMs ?? Number.POSITIVE_INFINITY);
    const { signal } = options;
    const context = await this.#context(deadlineMs, options);
    const pick = { deadlineMs, dialTimeoutMs: this.#timeouts.dialTimeoutMs, signal };
    if (options.endpoint === undefined) {
      return { connection: await this.pool.pick(pick, path), context, giveBack: undefined };
    }
    const { connection, giveBack } = this.pool.borrow(options.endpoint);
    try {
      await this.pool.whenReady(connection, pick);
    } catch (error) {
      giveBack();
      throw error;
    }
    return { connection, context, giveBack };
  }

  async #repeat<Response>(
    method: { readonly path: string; readonly repeatable: boolean },
    options: CallOptions,
    attempt: (
      connection: Connection,
      context: CallContext,
      monitored: MonitoredCall,
    ) => Promise<Response>,
  ): Promise<Response> {
    const deadlineMs = this.deadlineMs(options);
    const dialTimeoutMs = this.#timeouts.dialTimeoutMs;
    const { signal } = options;
    const repeatable = method.repeatable || options.idempotent === true;
    const search = new LeaderSearch(this.pool, options, deadlineMs);
    let tokenRenewed = false;
    for (let count = 1; ; count++) {
      const context = await this.#context(deadlineMs, options, search.requireLeader);
      const connection = await this.pool.pick({ deadlineMs, dialTimeoutMs, signal }, method.path);
      // A response so large that it delays the probes must not be abandoned on every member.
      const forRead = count === 1 ? 'silent' : 'leaderless';
      const monitored: MonitoredCall = {
        connection,
        abandonWhen: repeatable ? forRead : 'partitioned',
        waited: 0,
      };
      this.pool.stalls.add(monitored);
      try {
        return await attempt(connection, context, monitored);
      } catch (error) {
        const failure = toCallFailure(error);
        if (signal?.aborted === true) throw canceled(signal.reason);
        const isStale = this.#isTokenStale(failure, context);
        if (isStale && !tokenRenewed) {
          tokenRenewed = true;
          continue;
        }
        this.pool.stalls.delete(monitored);
        if (await waitOutRefusal(failure, count, deadlineMs, signal)) continue;
        const needsVoter = this.#needsVoter(failure);
        if (isUnavailable(failure) || needsVoter) this.pool.suspect(connection);
        const again =
          search.retries(failure, connection) ||
          // If users and roles change frequently, even a new token may be outdated.
          (isStale && failure.message !== USER_EMPTY) ||
          (repeatable && isUnavailable(failure)) ||
          needsVoter ||
          wasNotSeen(failure);
        if (!again || count >= RETRY_COUNT_MAX) throw explained(failure, connection);
        if (Date.now() >= deadlineMs) throw deadlineExceeded(failure, dialFailuresOf(connection));
      } finally {
        this.pool.stalls.delete(monitored);
      }
      await this.#pause(count, deadlineMs, signal);
    }
  }

  /** A learner refused the call without running it, and there are other members to try. */
  #needsVoter(failure: CallFailure): boolean {
    return (
      isEtcdError(failure) &&
      failure.code === 'notSupportedForLearner' &&
      this.pool.endpoints.length > 1
    );
  }

  /** Each member is tried once without waiting; then the waits grow with each round. */
  async #pause(count: number, deadlineMs: number, signal: AbortSignal | undefined): Promise<void> {
    const members = this.pool.endpoints.length;
    if (count % members !== 0) return;
    const round = Math.min(count / members - 1, 10);
    const jitter = 1 + RETRY_JITTER_FRACTION * (2 * Math.random() - 1);
    const waitMs = backoffMs(RETRY_WAIT_MS, round, RETRY_WAIT_MAX_MS) * jitter;
    const boundedMs = Math.max(Math.min(waitMs, deadlineMs - Date.now()), 0);
    await wait(boundedMs, undefined, signal === undefined ? {} : { signal }).catch((error) => {
      throw canceled(error);
    });
  }

  async #context(
    deadlineMs: number,
    options: StreamOptions,
    requireLeader: boolean = options.requireLeader === true,
  ): Promise<CallContext> {
    const metadata = new Metadata();
    metadata.set('client-api-version', API_VERSION);
    if (requireLeader) metadata.set('hasleader', 'true');
    const token =
      options.token ??
      (this.tokens && (await within(this.tokens.token(), options.signal, deadlineMs - Date.now())));
    if (token !== undefined && token !== '') metadata.set('token', token);
    const isTokenGiven = options.token !== undefined;
    const { signal, grpcOptions } = options;
    return { metadata, deadlineMs, signal, token, isTokenGiven, grpcOptions };
  }

  /**
   * Returns true, and discards the token, if the call failed because of it. With certificate
   * authentication there is no token, and only the auth revision can be outdated.
   */
  #isTokenStale(error: unknown, context?: CallContext): boolean {
    if (!isEtcdError(error) || !TOKEN_REFUSALS.has(error.code)) return false;
    if (context?.isTokenGiven === true) return false;
    if (this.tokens === undefined) return error.code === 'authOldRevision';
    return this.tokens.forget(context?.token);
  }

  /** When a call that begins now must end, in milliseconds since the epoch. */
  deadlineMs(options: CallOptions): number {
    checkOptions(options, CALL_OPTIONS);
    return Date.now() + (options.timeoutMs ?? this.#timeouts.requestTimeoutMs);
  }
}

/** A connection that is ready for a stream, and the function that releases it. */
interface PreparedStream {
  readonly connection: Connection;
  readonly context: CallContext;
  readonly giveBack: (() => void) | undefined;
}

function openStream<Stream extends { cancel(): void }>(
  call: Stream,
  { connection, giveBack }: PreparedStream,
): OpenStream<Stream> {
  const release = (): void => {
    cancelCall(call);
    giveBack?.();
  };
  return { call, connection, release };
}

/**
 * Whether to retry after attempt `count` was refused for its token. A missing user is retried only
 * once.
 */
function mayRenewToken(error: unknown, count: number): boolean {
  return toCallFailure(error).message === USER_EMPTY ? count === 1 : count < RETRY_COUNT_MAX;
}

export function isUnavailable(failure: CallFailure): boolean {
  return failure.status === GrpcStatus.unavailable;
}

/** Adds the reason why the member is unreachable. It may accept connections and then close them. */
function explained(failure: CallFailure, connection: Connection): CallFailure {
  const dialFailures = dialFailuresOf(connection);
  if (!isUnavailable(failure) || isEtcdError(failure) || dialFailures.length === 0) return failure;
  const { status, message, origin } = failure;
  return new ClientError(status, message, { cause: failure, origin, dialFailures });
}

function dialFailuresOf({ dialFailure }: Connection): readonly DialFailure[] {
  return dialFailure === undefined ? [] : [dialFailure];
}

/**
 * True if the member certainly did not run the call: nothing was sent, it refused the stream, as it
 * does when shutting down (RFC 9113 section 8.7), or it found no leader to pass a write to.
 */
function wasNotSeen(failure: CallFailure): boolean {
  if (isEtcdError(failure) && failure.code === 'deadlineExceeded') return true;
  if (!isUnavailable(failure)) return false;
  const { message } = failure;
  return NOT_RUN.has(message) || message.startsWith('No connection established');
}
