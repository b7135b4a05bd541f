// Owns what the transport must know of an RPC: its path, its codecs, and whether losing its answer
// allows another try.
import { printable } from './printable.ts';

export interface Method<Request, Response> {
  readonly path: string;
  readonly encode: (message: Request) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Response;
  /**
   * True when a second run changes nothing: the call is repeated on another member after a failure.
   */
  readonly repeatable: boolean;
}

/** What a caller may say about any call. */
export interface CallOptions {
  /** Gives up after this time in ms; Infinity never does (default: 10,000; streams: none). */
  readonly timeoutMs?: number;
  /** Gives up when aborted. */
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
  /** The token of another user, for whom the call is made; the client's own is not sent. */
  readonly token?: string;
  /** Call options of @grpc/grpc-js other than the deadline, such as `interceptors`. */
  readonly grpcOptions?: object;
}

/** A key or value: bytes, or a text that stands for its UTF-8. */
export type BytesLike = Uint8Array | string;

/** A call that may be repeated: it only reads. */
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
