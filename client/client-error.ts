// Owns what callers see of failures: an error of etcd's table where the server's text has a row
// there, and a ClientError with the gRPC status for everything else.

import {
  ERROR_TABLE,
  EtcdError,
  type EtcdErrorCode,
  GrpcStatus,
  type GrpcStatusCode,
  isEtcdError,
} from '../lib/base/errors.ts';
import type { DialFailure } from './dial-failure.ts';
import { DIAL_FAILURES_TOLD_MAX } from './limits.ts';

/** Where a failure was found: in the server's answer, or on this side of the connection. */
export type FailureOrigin = 'server' | 'client';

/**
 * A failure without a row in the table of errors.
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

/** The row of the table whose text is `text`. */
export function maybeEtcdError(text: string): EtcdError | undefined {
  const code = CODE_BY_TEXT.get(text);
  return code === undefined ? maybeDetailedError(text) : new EtcdError(code);
}

/** A row that ends in a colon is followed by details, such as the limit that was exceeded. */
function maybeDetailedError(text: string): EtcdError | undefined {
  const [, head = '', detail = ''] = /(etcdserver: [a-z ]+:) (.*)/s.exec(text) ?? [];
  const code = CODE_BY_TEXT.get(head);
  return code === undefined ? undefined : new EtcdError(code, { detail });
}

/** The row whose text `text` contains: some answers quote a whole status. The longest text wins. */
export function maybeQuotedError(text: string): EtcdError | undefined {
  let found = '';
  for (const known of CODE_BY_TEXT.keys()) {
    if (known.length > found.length && text.includes(known)) found = known;
  }
  return maybeDetailedError(text) ?? maybeEtcdError(found);
}

/** What a call of the transport failed with, as callers see it. */
export function toCallFailure(error: unknown): CallFailure {
  if (isEtcdError(error)) return error;
  if (error instanceof ClientError) return error;
  if (!(error instanceof Error)) return new ClientError(GrpcStatus.unknown, String(error));
  const details = 'details' in error && typeof error.details === 'string' ? error.details : '';
  const text = details === '' ? error.message : details;
  const known = maybeEtcdError(text);
  if (known !== undefined) return known;
  const code = 'code' in error && typeof error.code === 'number' ? error.code : -1;
  const status = isStatusCode(code) ? code : GrpcStatus.unknown;
  if (status === GrpcStatus.deadlineExceeded) return deadlineExceeded(error);
  return new ClientError(status, text, { cause: error, origin: 'server' });
}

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

/** The reasons behind a message: with their endpoints when there are several. */
function reasons(failures: readonly DialFailure[]): string {
  const told = failures.slice(0, DIAL_FAILURES_TOLD_MAX).map(({ endpoint, message }) => {
    return failures.length === 1 ? message : `${endpoint}: ${message}`;
  });
  return told.length === 0 ? '' : `: ${told.join('; ')}`;
}

function isErrorCode(text: string): text is EtcdErrorCode {
  return Object.hasOwn(ERROR_TABLE, text);
}

function isStatusCode(code: number): code is GrpcStatusCode {
  return STATUS_CODES.has(code);
}
