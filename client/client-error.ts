// Converts failures into what callers see: an EtcdError if the server's message is one of etcd's
// known errors, and otherwise a ClientError with the gRPC status.

import {
  ERROR_TABLE,
  EtcdError,
  type EtcdErrorCode,
  GrpcStatus,
  type GrpcStatusCode,
  isEtcdError,
} from '../lib/base/errors.ts';
import type { DialFailure } from './dial-failure.ts';
import { DIAL_FAILURES_SHOWN_MAX } from './limits.ts';

/** Whether the server or the client detected a failure. */
export type FailureOrigin = 'server' | 'client';

/**
 * A failure that is not one of etcd's known errors, such as a timeout or a lost connection.
 * @example
 * ```ts
 * const isLate = error instanceof ClientError && error.status === GrpcStatus.deadlineExceeded;
 * ```
 */
export class ClientError extends Error {
  override readonly name: string = 'ClientError';
  /** One of `GrpcStatus`. */
  readonly status: GrpcStatusCode;
  /** Which side reported the failure. */
  readonly origin: FailureOrigin;
  /** Why members could not be reached, when that is the failure. */
  readonly dialFailures: readonly DialFailure[];

  constructor(
    status: GrpcStatusCode,
    message: string,
    options: {
      readonly cause?: unknown;
      readonly origin?: FailureOrigin;
      readonly dialFailures?: readonly DialFailure[];
    } = {},
  ) {
    const { cause, origin = 'client', dialFailures = [] } = options;
    super(`${message}${reasons(dialFailures)}`, cause === undefined ? undefined : { cause });
    this.status = status;
    this.origin = origin;
    this.dialFailures = dialFailures;
  }
}

/** What a call rejects with. Both kinds have a gRPC `status`. */
export type CallFailure = EtcdError | ClientError;

const CODE_BY_TEXT: ReadonlyMap<string, EtcdErrorCode> = new Map(
  Object.keys(ERROR_TABLE)
    .filter(isErrorCode)
    .map((code) => [ERROR_TABLE[code][1], code]),
);

const STATUS_CODES: ReadonlySet<number> = new Set(Object.values(GrpcStatus));

/** The known error whose message is `text`. */
export function maybeEtcdError(text: string): EtcdError | undefined {
  const code = CODE_BY_TEXT.get(text);
  return code === undefined ? maybeDetailedError(text) : new EtcdError(code);
}

/**
 * A known message that ends in a colon is followed by details, such as the limit that was exceeded.
 */
function maybeDetailedError(text: string): EtcdError | undefined {
  const [, head = '', detail = ''] = /(etcdserver: [a-z ]+:) (.*)/s.exec(text) ?? [];
  const code = CODE_BY_TEXT.get(head);
  return code === undefined ? undefined : new EtcdError(code, { detail });
}

/**
 * The known error whose message occurs in `text`, since some responses quote a whole status. The
 * longest match wins.
 */
export function maybeQuotedError(text: string): EtcdError | undefined {
  let found = '';
  for (const known of CODE_BY_TEXT.keys()) {
    if (known.length > found.length && text.includes(known)) found = known;
  }
  return maybeDetailedError(text) ?? maybeEtcdError(found);
}

/** Converts an error of the gRPC transport. */
export function toCallFailure(error: unknown): CallFailure {
  if (isEtcdError(error)) return error;
  if (error instanceof ClientError) return error;
  if (!(error instanceof Error)) return new ClientError(GrpcStatus.unknown, String(error));
  const details = 'details' in error && typeof error.details === 'string' ? error.details : '';
  const text = details === '' ? error.message : details;
  const known = maybeEtcdError(text);
  if (known !== undefined) return known;
  if (text.endsWith(OUT_OF_STREAM_IDS)) {
    return new ClientError(GrpcStatus.unavailable, NO_STREAM_ID, { cause: error });
  }
  const code = 'code' in error && typeof error.code === 'number' ? error.code : -1;
  const status = isStatusCode(code) ? code : GrpcStatus.unknown;
  if (status === GrpcStatus.deadlineExceeded) return deadlineExceeded(error);
  return new ClientError(status, text, { cause: error, origin: 'server' });
}

/** How the message of Node.js ends for a call that was not sent, for lack of a stream ID. */
export const OUT_OF_STREAM_IDS = 'maximum stream ID has been reached';
/** Our message for it. It differs, so that the client of a proxy keeps its own connection. */
export const NO_STREAM_ID = 'the connection has no stream ID left';

export function deadlineExceeded(
  cause?: unknown,
  dialFailures: readonly DialFailure[] = [],
): ClientError {
  const message = 'context deadline exceeded';
  return new ClientError(GrpcStatus.deadlineExceeded, message, { cause, dialFailures });
}

export function canceled(cause?: unknown): ClientError {
  return new ClientError(GrpcStatus.canceled, 'context canceled', { cause });
}

/** The connection failures to append to a message, with their endpoints if there are several. */
function reasons(failures: readonly DialFailure[]): string {
  const texts = failures.slice(0, DIAL_FAILURES_SHOWN_MAX).map(({ endpoint, message }) => {
    return failures.length === 1 ? message : `${endpoint}: ${message}`;
  });
  return texts.length === 0 ? '' : `: ${texts.join('; ')}`;
}

function isErrorCode(text: string): text is EtcdErrorCode {
  return Object.hasOwn(ERROR_TABLE, text);
}

function isStatusCode(code: number): code is GrpcStatusCode {
  return STATUS_CODES.has(code);
}
