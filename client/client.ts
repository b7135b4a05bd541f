// Assembles the client: one connection pool, and one object for each part of etcd's API.

import { check, checkOptions, having, STRING, STRINGS } from './arguments.ts';
import { Auth } from './auth.ts';
import { Caller } from './caller.ts';
import { Cluster } from './cluster.ts';
import { ConnectionPool } from './connection-pool.ts';
import type { DialFailure } from './dial-failure.ts';
import { toBytes } from './key-range.ts';
import { KeySpace } from './key-space.ts';
import { Kv } from './kv.ts';
import { Leases } from './lease.ts';
import { DIAL_TIMEOUT_MS, REQUEST_TIMEOUT_MS, SEND_BYTES_MAX } from './limits.ts';
import { Maintenance } from './maintenance.ts';
import type { BytesLike, CallOptions } from './method.ts';
import { CALL_OPTIONS, CLIENT_OPTIONS } from './option-shapes.ts';
import { Tenants } from './tenants.ts';
import type { TlsSource } from './tls.ts';
import { type Credentials, FixedToken, PasswordTokens, type TokenSource } from './token.ts';
import { Top } from './top.ts';
import { Watches } from './watch.ts';
import { within } from './within.ts';

const DEFAULT_ENDPOINT = '127.0.0.1:2379';

/** Where and how an `EtcdClient` connects. Times are in milliseconds. */
export interface ClientOptions {
  /**
   * `host:port`, `http://`, `https://`, `unix://` or `unixs://`. Calls are spread over them
   * round-robin.
   */
  readonly endpoints: readonly string[];
  /**
   * The CA and the client certificate. Setting it also turns on TLS for endpoints without a scheme.
   */
  readonly tls?: TlsSource;
  /**
   * A prefix that is added to the keys of requests and removed from those of responses, in `kv`,
   * `watches`, `leases` and all recipes. Permissions in `auth` name whole keys (default: none).
   */
  readonly namespace?: BytesLike;
  /** Credentials (default: none, or the common name of the client certificate). */
  readonly credentials?: Credentials;
  /** How long a call waits for a connected member (default: 5,000 ms). */
  readonly dialTimeoutMs?: number;
  /** The total time for a call that sets no `timeoutMs` (default: 10,000 ms). */
  readonly requestTimeoutMs?: number;
  /**
   * Pings an idle connection after this time. Servers disconnect clients that ping more often than
   * every 5 s.
   */
  readonly keepAliveTimeMs?: number;
  /** Closes a connection whose ping is not answered in this time (default: 5,000 ms). */
  readonly keepAliveTimeoutMs?: number;
  /** Also pings while no call is in progress. Servers disconnect clients that ping too often. */
  readonly keepAliveWithoutCalls?: boolean;
  /** The largest request, in bytes (default: 2 MiB). */
  readonly sendBytesMax?: number;
  /** The largest response, in bytes (default: 2 GiB). */
  readonly receiveBytesMax?: number;
  /** Channel options of @grpc/grpc-js; they override those that the client sets. */
  readonly grpcOptions?: object;
  /**
   * Called with the cause after failed connection attempts, about once a second while a member is
   * unreachable.
   */
  readonly onDialFailure?: (failure: DialFailure) => void;
}

/**
 * A client of one cluster. Every call may reject with `EtcdError`, for one of etcd's errors, or
 * with `ClientError`, for a deadline, an abort or a lost connection.
 * @example
 * ```ts
 * await using client = new EtcdClient({ endpoints: ['127.0.0.1:2379'] });
 * await client.kv.put('greeting', 'hello');
 * ```
 */
export class EtcdClient implements AsyncDisposable {
  /** Reads, writes and transactions. */
  readonly kv: Kv;
  /** Watches of keys and ranges. */
  readonly watches: Watches;
  /** Grants, renewals and revocations of leases. */
  readonly leases: Leases;
  /** The member list and its changes. */
  readonly cluster: Cluster;
  /** Status, alarms, snapshots and defragmentation. */
  readonly maintenance: Maintenance;
  /** Hot keys and size by prefix; etcd-ts only. */
  readonly top: Top;
  /** Limits, quotas and usage of a shared cluster. */
  readonly tenants: Tenants;
  /** Users, roles and permissions. */
  readonly auth: Auth;
  /** Calls any gRPC method, for programs such as proxies that forward calls. */
  readonly caller: Caller;
  readonly #closing: AbortController = new AbortController();
  readonly #pool: ConnectionPool;
  readonly #tokens: TokenSource | undefined;

  /**
   * Connects when first used, to 127.0.0.1:2379 if `endpoints` is left out.
   * @throws TypeError for a wrong option; ClientError for bad endpoints.
   */
  constructor(options?: Partial<ClientOptions>);
  /** Connects to the given endpoints when first used. */
  constructor(options: ClientOptions);
  constructor(options: Partial<ClientOptions> = {}) {
    checkOptions(options, CLIENT_OPTIONS);
    // An explicit undefined is usually a missing setting, and must not select another cluster.
    if ('endpoints' in options) check('options.endpoints', options.endpoints, STRINGS);
    const { endpoints = [DEFAULT_ENDPOINT] } = options;
    const { tls, keepAliveTimeMs, keepAliveTimeoutMs, receiveBytesMax, onDialFailure } = options;
    const { keepAliveWithoutCalls } = options;
    const sendBytesMax = options.sendBytesMax ?? SEND_BYTES_MAX;
    this.#pool = new ConnectionPool(endpoints, {
      tls,
      keepAliveTimeMs,
      keepAliveTimeoutMs,
      keepAliveWithoutCalls,
      sendBytesMax,
      receiveBytesMax,
      grpcOptions: options.grpcOptions,
      onDialFailure,
    });
    const timeouts = {
      dialTimeoutMs: options.dialTimeoutMs ?? DIAL_TIMEOUT_MS,
      requestTimeoutMs: options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS,
    };
    const nobody = new Caller(this.#pool, timeouts, undefined);
    const tokens = tokenSource(options.credentials, nobody);
    this.#tokens = tokens;
    const caller = new Caller(this.#pool, timeouts, tokens);
    this.caller = caller;
    const prefix = toBytes(options.namespace ?? '');
    const space = prefix.length === 0 ? undefined : new KeySpace(prefix);
    this.leases = new Leases(caller, space);
    this.kv = new Kv(caller, this.leases, space);
    this.watches = new Watches(caller, this.closed, space);
    this.cluster = new Cluster(caller);
    this.maintenance = new Maintenance(caller);
    this.top = new Top(caller);
    this.tenants = new Tenants(caller);
    this.auth = new Auth(caller);
  }

  /** Aborted by `close`. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /** The endpoints in use, as they were given. */
  get endpoints(): readonly string[] {
    return this.#pool.endpoints;
  }

  /**
   * Replaces the endpoints. Watches and lease renewals also move to the new ones.
   * @throws ClientError for an empty list or a malformed endpoint.
   * @example
   * ```ts
   * client.setEndpoints(['10.0.0.4:2379']);
   * ```
   */
  setEndpoints(endpoints: readonly string[]): void {
    this.#pool.setEndpoints(endpoints);
  }

  /**
   * Replaces the endpoints with the client URLs that the voting members advertise. Members that
   * have not started have none.
   * @example
   * ```ts
   * const endpoints = await client.syncEndpoints();
   * ```
   */
  async syncEndpoints(options: CallOptions = {}): Promise<readonly string[]> {
    const { members } = await this.cluster.memberList(options);
    const endpoints = members
      .filter((member) => !member.isLearner)
      .flatMap((member) => member.clientUrls);
    if (endpoints.length > 0) this.setEndpoints(endpoints);
    return this.endpoints;
  }

  /**
   * Fetches the user's token now instead of at the first call. Does nothing without credentials.
   * @throws EtcdError `authFailed`.
   * @example
   * ```ts
   * await client.authenticate();
   * ```
   */
  async authenticate(options: CallOptions = {}): Promise<void> {
    checkOptions(options, CALL_OPTIONS);
    // Other calls wait for the same login, so the signal ends only this wait.
    const { signal, ...login } = options;
    if (this.#tokens !== undefined) await within(this.#tokens.token(login), signal);
  }

  /**
   * Ends all watches and closes all connections. Leases are not revoked, and expire after their
   * TTL.
   * @example
   * ```ts
   * process.once('SIGTERM', () => client.close());
   * ```
   */
  close(): void {
    this.#closing.abort();
    this.leases.close();
    this.#pool.close();
  }

  /** Closes the client at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }
}

function tokenSource(
  credentials: Credentials | undefined,
  nobody: Caller,
): TokenSource | undefined {
  if (credentials === undefined) return undefined;
  if ('token' in credentials) {
    check('credentials.token', credentials.token, STRING);
    return new FixedToken(credentials.token);
  }
  if ('source' in credentials) {
    check('credentials.source', credentials.source, having('a token source', 'token', 'forget'));
    return credentials.source;
  }
  const { user: name, password } = credentials;
  check('credentials.user', name, STRING);
  check('credentials.password', password, STRING);
  return new PasswordTokens({ name, password }, (method, request, callOptions) =>
    nobody.unary(method, request, callOptions),
  );
}
