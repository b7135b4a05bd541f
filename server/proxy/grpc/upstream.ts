// Forwards calls to the cluster with the caller's token and deadline, without decoding the
// responses. etcd: server/proxy/grpcproxy/adapter, util.go.
import type { Caller, StreamOptions } from '../../../client/caller.ts';
import { toCallFailure } from '../../../client/client-error.ts';
import type { Method } from '../../../client/method.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { DecodeError } from '../../../lib/proto/reader.ts';
import type { GrpcCall, GrpcMethod, ServerStreamCall, UnaryCall } from '../../rpc/grpc/types.ts';
import { failCall } from '../../rpc/status.ts';

/** A method whose messages are not decoded. */
type RawMethod = Method<Uint8Array, Uint8Array>;

type Opened<Stream extends (...args: never[]) => Promise<{ readonly call: unknown }>> = Awaited<
  ReturnType<Stream>
>['call'];

export type AnswerStream = Opened<typeof Caller.prototype.serverStream<Uint8Array, Uint8Array>>;
export type DuplexStream = Opened<typeof Caller.prototype.bidiStream<Uint8Array, Uint8Array>>;

/** Methods that are retried on another member if the response is lost. */
const REPEATABLE =
  /\/(?:Range|LeaseTimeToLive|LeaseLeases|MemberList|Status|HashKV|Hash|AuthStatus|UserGet|UserList|RoleGet|RoleList|Leader)$/;

export function rawMethod(path: string): RawMethod {
  const same = (bytes: Uint8Array): Uint8Array => bytes;
  return { path, encode: same, decode: same, repeatable: REPEATABLE.test(path) };
}

/** The token that a call came with. etcd passes on `token` and nothing else. */
export function tokenOf(call: GrpcCall): string {
  return call.metadata('token') ?? '';
}

export function requiresLeader(call: GrpcCall): boolean {
  return call.metadata('hasleader') === 'true';
}

export class Upstream {
  readonly caller: Caller;
  readonly #clock: Clock;
  readonly #methods: Map<string, RawMethod> = new Map();

  constructor(caller: Caller, clock: Clock) {
    this.caller = caller;
    this.#clock = clock;
  }

  /** Sends `message` to the method of the call, or to another one. */
  async unary(call: UnaryCall, message: Uint8Array, path: string = call.path): Promise<Uint8Array> {
    const abort = new AbortController();
    call.listener = { onCancelled: () => abort.abort() };
    return await this.caller.unary(this.#method(path), message, this.options(call, abort.signal));
  }

  async serverStream(
    call: ServerStreamCall,
    message: Uint8Array,
    signal: AbortSignal,
  ): Promise<AnswerStream> {
    const options = this.options(call, signal);
    return (await this.caller.serverStream(this.#method(call.path), message, options)).call;
  }

  async bidiStream(call: GrpcCall, signal: AbortSignal): Promise<DuplexStream> {
    return (await this.caller.bidiStream(this.#method(call.path), this.options(call, signal))).call;
  }

  /** The caller's deadline and metadata, for calls made on its behalf. */
  options(call: GrpcCall, signal: AbortSignal): StreamOptions {
    return {
      signal,
      timeoutMs: Math.max(call.deadlineMs - this.#clock.monotonicMs(), 0),
      token: tokenOf(call),
      requireLeader: requiresLeader(call),
    };
  }

  #method(path: string): RawMethod {
    return this.#methods.getOrInsertComputed(path, rawMethod);
  }
}

/** Fails the call with the status of the upstream call. */
export function failFrom(call: GrpcCall, error: unknown): void {
  if (error instanceof DecodeError) {
    failCall(call, error);
    return;
  }
  const failure = toCallFailure(error);
  call.fail(failure.status, failure.message);
}

/** A unary method with an async handler. `work` may retain the message. */
export function unaryHandler(
  work: (call: UnaryCall, message: Uint8Array) => Promise<Uint8Array>,
): GrpcMethod {
  const answer = async (call: UnaryCall): Promise<void> => {
    try {
      call.respondBytes(await work(call, call.message.slice()));
    } catch (error) {
      failFrom(call, error);
    }
  };
  return { kind: 'unary', handle: (call) => void answer(call) };
}
