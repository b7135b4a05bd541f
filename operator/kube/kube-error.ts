// The error of a failed API server request, with its HTTP status and the reason of its
// metav1.Status. Status 0 means that there was no response, so the request may or may not have
// taken effect.

interface KubeErrorOptions {
  readonly status?: number;
  readonly reason?: string;
  readonly words?: string;
  readonly cause?: unknown;
}

/** A reason that the operator sets itself, for objects of another owner. */
export const FOREIGN = 'Foreign';

export class KubeError extends Error {
  override readonly name: string = 'KubeError';
  readonly status: number;
  /** NotFound, AlreadyExists, Conflict, Expired, Invalid, ... */
  readonly reason: string;
  /** The API server's message without the request; defaults to `message`. */
  readonly words: string;

  constructor(message: string, options: KubeErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.words = options.words ?? message;
    this.status = options.status ?? 0;
    this.reason = options.reason ?? '';
  }

  get isNotFound(): boolean {
    return this.status === 404;
  }

  /** The object has changed, was replaced, or already exists. */
  get isConflict(): boolean {
    return this.status === 409 && !this.isForeign;
  }

  /** The name is taken by an object that the operator did not create; see object-writer.ts. */
  get isForeign(): boolean {
    return this.reason === FOREIGN;
  }

  /** The request itself was refused, so a retry would fail too. */
  get isFinal(): boolean {
    const { status } = this;
    const passes = status === 409 || status === 429;
    return this.isForeign || (status >= 400 && status < 500 && !passes);
  }

  /** The resource version is too old to watch from. */
  get isExpired(): boolean {
    return this.status === 410;
  }
}

/** Builds the error from a response body. */
export function errorOfAnswer(status: number, body: string, what: string): KubeError {
  let reason = '';
  let message = body.slice(0, 512);
  try {
    const parsed: unknown = JSON.parse(body);
    if (typeof parsed === 'object' && parsed !== null) {
      if ('reason' in parsed && typeof parsed.reason === 'string') reason = parsed.reason;
      if ('message' in parsed && typeof parsed.message === 'string') message = parsed.message;
    }
  } catch {
    // Not JSON: a proxy between us and the server. The text itself is the message.
  }
  const words = message === '' ? `HTTP ${status}` : message;
  return new KubeError(`${what}: ${words}`, { status, reason, words });
}

/** For `catch`: a missing object gives undefined, and any other error is thrown again. */
export function unlessMissing(error: unknown): undefined {
  if (!(error instanceof KubeError && error.isNotFound)) throw error;
}

/** For `catch`, where names are deterministic: an existing object means that the work is done. */
export function unlessThere(error: unknown): undefined {
  if (!(error instanceof KubeError && error.reason === 'AlreadyExists')) throw error;
}
