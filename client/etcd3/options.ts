// Defines etcd3's options, and translates them for our client.
import type { CallOptions, ChannelOptions } from '@grpc/grpc-js';
import type { ClientOptions } from '../client.ts';
import { RECEIVE_BYTES_MAX } from '../limits.ts';
import type { CallOptions as ClientCallOptions } from '../method.ts';
import type { TlsOptions } from '../tls.ts';
import type { CallContext } from './gen/rpc.ts';

/** Options for every call, or a function that chooses them for each. */
export type CallOptionsFactory = CallOptions | ((context: CallContext) => CallOptions);

/** Runs, repeats or rejects a call. Any policy of the cockatiel package is one. */
export interface FaultPolicy {
  execute<Result>(call: () => PromiseLike<Result> | Result): Promise<Result>;
}

/** A series of waits. Any backoff of the cockatiel package is one. */
export interface Backoff {
  /** In milliseconds. */
  readonly duration?: number;
  next(context: unknown): Backoff | undefined;
}

/** How to reach a cluster: `{ hosts: ['https://a:2379'], credentials: { rootCertificate } }`. */
export interface IOptions {
  /** `host:port` or URLs of members. */
  hosts: string[] | string;
  /** PEM. Turns on TLS for all hosts, whatever their scheme. */
  credentials?: { rootCertificate: Buffer; privateKey?: Buffer; certChain?: Buffer };
  /** The user to log in as; `callOptions` apply to the login. */
  auth?: { username: string; password: string; callOptions?: CallOptionsFactory };
  /** Passed to each gRPC channel. */
  grpcOptions?: ChannelOptions;
  /** Merged under the options of each call (default: no deadline). */
  defaultCallOptions?: CallOptionsFactory;
  /** Milliseconds that a call waits for a connected member (default: 5000). */
  dialTimeout?: number;
  /** Replaces the default retries and waits. */
  faultHandling?: Partial<{
    /** Guards the calls to one host; a call that it rejects goes to the next host. */
    host: (hostname: string) => FaultPolicy;
    /** Wraps each unary call. */
    global: FaultPolicy;
    /** The waits between attempts to reopen the watch stream. */
    watchBackoff: Backoff;
  }>;
}

export function hostsOf({ hosts = '127.0.0.1:2379' }: Partial<IOptions>): readonly string[] {
  return [hosts].flat();
}

/** Without a scheme, so that the TLS options decide. */
export function endpointOf(host: string): string {
  const address = host.replace(/^(?:https?:\/\/|dns:(?:\/\/\/)?(?!\d+$))/, '');
  // gRPC's default port.
  return /^(?:[^:/]+|\[.*\])$/.test(address) ? `${address}:443` : address;
}

/** Throws when the hosts cannot be used together. */
export function clientOptionsOf(options: Partial<IOptions>): ClientOptions {
  const { dialTimeout, grpcOptions = {} } = options;
  const hosts = hostsOf(options);
  if (hosts.length === 0)
    throw new Error('Cannot construct an etcd client with no hosts specified');
  const tls = tlsOf(hosts, options.credentials);
  return {
    endpoints: hosts.map(endpointOf),
    requestTimeoutMs: Number.POSITIVE_INFINITY,
    // etcd3 leaves it to the server to reject large requests.
    sendBytesMax: RECEIVE_BYTES_MAX,
    grpcOptions,
    ...(tls && { tls }),
    ...(dialTimeout ? { dialTimeoutMs: dialTimeout } : {}),
  };
}

function tlsOf(hosts: readonly string[], given: IOptions['credentials']): TlsOptions | undefined {
  if (given) {
    const { rootCertificate: ca, privateKey: key, certChain: cert } = given;
    return { ...(ca && { ca }), ...(key && { key }), ...(cert && { cert }) };
  }
  const kinds = new Set(hosts.map((host) => host.startsWith('https:')));
  if (kinds.size > 1) {
    throw new Error('etcd3 cannot be configured with a mix of secure and insecure hosts');
  }
  return kinds.has(true) ? {} : undefined;
}

/** Later layers override earlier ones. */
export function mergeCallOptions(
  context: { service: string; method: string; isStream: boolean; params?: unknown },
  ...layers: readonly (CallOptionsFactory | undefined)[]
): CallOptions {
  const chosen = layers.map((one) =>
    typeof one === 'function' ? one(context as CallContext) : one,
  );
  return Object.assign({}, ...chosen);
}

export function clientCallOptionsOf({ deadline, ...grpcOptions }: CallOptions): ClientCallOptions {
  return { timeoutMs: Number(deadline ?? Number.POSITIVE_INFINITY) - Date.now(), grpcOptions };
}
