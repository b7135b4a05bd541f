// Sends etcd3's calls through our client, which connects, balances and logs in. Translates options
// on the way in, and errors on the way out.
import { type CallOptions, type ClientReadableStream, status } from '@grpc/grpc-js';
import type { OpenStream } from '../caller.ts';
import { EtcdClient } from '../client.ts';
import { toCallFailure } from '../client-error.ts';
import { DIAL_TIMEOUT_MS } from '../limits.ts';
import { PasswordTokens } from '../token.ts';
import type { Calls, ServiceName } from './calls.ts';
import { castGrpcError } from './cast-error.ts';
import { ClientClosedError, ClientRuntimeError } from './errors.ts';
import { RPCS, type Rpc } from './methods.ts';
import {
  clientCallOptionsOf,
  clientOptionsOf,
  hostsOf,
  type IOptions,
  mergeCallOptions,
} from './options.ts';
import { HostPolicies, repeatWhileUnavailable, underPolicy } from './policies.ts';

const RPC_BY_NAME: ReadonlyMap<string, Rpc> = new Map(RPCS.map((rpc) => [rpc.name, rpc]));

export class Transport implements Calls {
  /** Receives all calls while it is set. */
  mock: Calls | undefined;
  readonly #options: Partial<IOptions>;
  readonly #client: EtcdClient;
  readonly #hosts: HostPolicies | undefined;

  constructor(options: Partial<IOptions>) {
    const { auth, faultHandling } = options;
    this.#options = options;
    this.#client = new EtcdClient({
      ...clientOptionsOf(options),
      ...(auth && { credentials: { source: this.#tokensOf(auth) } }),
    });
    this.#hosts = faultHandling?.host && new HostPolicies(hostsOf(options), faultHandling.host);
  }

  /** Aborted by `close`. */
  get closed(): AbortSignal {
    return this.#client.closed;
  }

  close(): void {
    this.#client.close();
  }

  /** Makes the next call log in again; false when the client has no user. */
  forgetToken(): boolean {
    return this.#client.caller.tokens?.forget() ?? false;
  }

  async exec<Response>(
    service: ServiceName,
    method: string,
    params: unknown,
    options?: CallOptions,
  ): Promise<Response> {
    if (this.mock !== undefined) return this.mock.exec(service, method, params);
    const rpc = rpcNamed(method);
    const { defaultCallOptions, faultHandling } = this.#options;
    const attempt = async (): Promise<Response> => {
      const context = { service, method, params, isStream: false };
      const merged = mergeCallOptions(context, defaultCallOptions, options);
      const response = await this.#route(rpc, merged, (at) => this.#unary(rpc, params, merged, at));
      return response as Response;
    };
    if (faultHandling?.global) return underPolicy(faultHandling.global, attempt);
    return rpc.isRepeatable ? repeatWhileUnavailable(attempt) : attempt();
  }

  async open<Stream>(service: ServiceName, method: string, options?: CallOptions): Promise<Stream> {
    if (this.mock !== undefined) return this.mock.open(service, method, options);
    const rpc = rpcNamed(method);
    const context = { service, method, isStream: true };
    const merged = mergeCallOptions(context, this.#options.defaultCallOptions, options);
    const { call, connection } = await this.#route(rpc, merged, (at) =>
      this.#stream(rpc, merged, at),
    );
    call.on('error', (error) => {
      const failure = toCallFailure(error);
      if (failure.status === status.CANCELLED) return;
      this.#client.caller.reportStreamFailure(connection, failure);
      this.#hosts?.report(connection.endpoint.text, castGrpcError(failure));
    });
    return call as Stream;
  }

  async #unary(
    { method }: Rpc,
    params: unknown,
    options: CallOptions,
    endpoint?: string,
  ): Promise<unknown> {
    const { caller } = this.#client;
    const own = clientCallOptionsOf(options);
    if (endpoint === undefined) return caller.unary(method, params, own);
    return caller.unaryAt(endpoint, method, params, own);
  }

  #stream(
    { kind, method, service }: Rpc,
    options: CallOptions,
    endpoint?: string,
  ): Promise<OpenStream<ClientReadableStream<unknown>>> {
    const { caller } = this.#client;
    const own = {
      ...clientCallOptionsOf(options),
      ...(endpoint === undefined ? {} : { endpoint }),
      // On a partitioned member, a watch would stay silent forever.
      requireLeader: service === 'Watch',
      signal: this.closed,
    };
    return kind === 'bidi' ? caller.bidiStream(method, own) : caller.serverStream(method, {}, own);
  }

  /** Our client chooses the member, unless host policies are set. */
  async #route<Result>(
    { service }: Rpc,
    { deadline = Number.POSITIVE_INFINITY }: CallOptions,
    call: (endpoint?: string) => Promise<Result>,
  ): Promise<Result> {
    if (this.closed.aborted) throw new ClientClosedError(service);
    const fail = (error: unknown): never => {
      throw this.closed.aborted ? new ClientClosedError(service) : castGrpcError(error);
    };
    if (this.#hosts === undefined) return call().catch(fail);
    const { pool } = this.#client.caller;
    const dialTimeoutMs = this.#options.dialTimeout || DIAL_TIMEOUT_MS;
    const first = await pool.pick({ deadlineMs: Number(deadline), dialTimeoutMs }).catch(fail);
    const endpoints = new Set([first.endpoint.text, ...pool.endpoints]);
    return this.#hosts.run([...endpoints], (endpoint) => call(endpoint).catch(fail));
  }

  #tokensOf({ username, password, callOptions }: NonNullable<IOptions['auth']>): PasswordTokens {
    return new PasswordTokens({ name: username, password }, (method, params) => {
      const context = { service: 'Auth', method: 'authenticate', params, isStream: false };
      const merged = mergeCallOptions(context, this.#options.defaultCallOptions, callOptions);
      // With an empty token the login does not wait for its own result.
      return this.#client.caller.unary(method, params, {
        ...clientCallOptionsOf(merged),
        token: '',
      });
    });
  }
}

function rpcNamed(name: string): Rpc {
  const rpc = RPC_BY_NAME.get(name);
  if (rpc === undefined) throw new ClientRuntimeError(`etcd has no method "${name}"`);
  return rpc;
}
