// Describes an RPC for the transport: its path, its codecs, and whether it can be retried.
import { printable } from './printable.ts';

export interface Method<Request, Response> {
  readonly path: string;
  readonly encode: (message: Request) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Response;
  /** True if running it twice is harmless. It is then retried on another member after a failure. */
  readonly repeatable: boolean;
}

/** Options that every call accepts. */
export interface CallOptions {
  /** The timeout in milliseconds; Infinity for none (default: 10,000, and none for streams). */
  readonly timeoutMs?: number;
  /** Cancels the call when aborted. */
  readonly signal?: AbortSignal;
  /**
   * Retries a write as a read is retried. Only for writes that may take effect twice, or late, such
   * as a transaction that compares a revision (default: false).
   */
  readonly idempotent?: boolean;
  /**
   * Fails with EtcdError `noLeader` if no member has a leader, instead of waiting for an election.
   * A stream also ends when its member loses the leader (default: false).
   */
  readonly requireLeader?: boolean;
  /** Makes the call on behalf of another user, with this token instead of the client's own. */
  readonly token?: string;
  /** Call options of @grpc/grpc-js other than the deadline, such as `interceptors`. */
  readonly grpcOptions?: object;
}

/** A key or value: bytes, or a string that is encoded as UTF-8. */
export type BytesLike = Uint8Array | string;

/** A read-only method, which may be retried. */
export function reading<Request, Response>(
  path: string,
  encode: (message: Request) => Uint8Array,
  decode: (bytes: Uint8Array) => Response,
): Method<Request, Response> {
  return { path, encode, decode: (bytes) => printable(decode(bytes)), repeatable: true };
}

/** A call that is sent once. */
export function writing<Request, Response>(
  path: string,
  encode: (message: Request) => Uint8Array,
  decode: (bytes: Uint8Array) => Response,
): Method<Request, Response> {
  return { path, encode, decode: (bytes) => printable(decode(bytes)), repeatable: false };
}

/** The same call, with each request and each response passed through a function. */
export function mapped<Request, Response>(
  method: Method<Request, Response>,
  request: (message: Request) => Request,
  response: (message: Response) => Response,
): Method<Request, Response> {
  return {
    ...method,
    encode: (message) => method.encode(request(message)),
    decode: (bytes) => printable(response(method.decode(bytes))),
  };
}
