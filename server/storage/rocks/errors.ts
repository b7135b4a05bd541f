// Owns the two ways this folder fails: the data directory cannot be opened, or a write of it failed
// later.

import { messageOf } from '../../../lib/base/message-of.ts';

export type StoreOpenFailure =
  | 'locked'
  | 'unreadable'
  /** It is whole, but not the one that its owner looks for. */
  | 'unfitting';

/** The store cannot be opened. The message is for the operator, in one line. */
export class StoreOpenError extends Error {
  override readonly name: string = 'StoreOpenError';
  readonly failure: StoreOpenFailure;

  constructor(failure: StoreOpenFailure, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.failure = failure;
  }
}

/** Another process has the store open. */
export function lockedError(directory: string, cause?: unknown): StoreOpenError {
  return new StoreOpenError('locked', `data directory ${directory} is used by another process`, {
    cause,
  });
}

/**
 * A read or write of the live store failed: disk full, I/O error, corruption found late. Nobody may
 * go on after it, because memory is now ahead of the disk: the process reports it and exits, as
 * etcd does.
 */
export class StoreFatalError extends Error {
  override readonly name: string = 'StoreFatalError';
}

/**
 * Building a new generation failed; the live one is untouched and the caller may go on and try
 * again.
 */
export class GenerationBuildError extends Error {
  override readonly name: string = 'GenerationBuildError';
}

/** A snapshot could not be written; the store is untouched. */
export class SnapshotExportError extends Error {
  override readonly name: string = 'SnapshotExportError';
}

/** The native layer's error code, when it gave one. */
export function codeOf(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

const DAMAGE = /\bCorruption: |While (?:p?read|reading).*Input\/output error/;

/** RocksDB also calls a file corrupt that it cannot open, whatever the reason. */
const NOT_DAMAGE =
  /no space left|quota exceeded|permission denied|not permitted|read-only file|too many open|cannot allocate|format_version|not implemented/i;

/**
 * The message of an error that shows damage to the store's files; otherwise undefined. It goes by
 * the text, which is all that arrives from another thread.
 */
export function damageOf(error: unknown): string | undefined {
  let root = error;
  while (root instanceof Error && root.cause !== undefined) root = root.cause;
  const message = messageOf(root).replace(/\s+/g, ' ').trim();
  const isInvalid = root instanceof StoreOpenError && root.failure === 'unreadable';
  return (isInvalid || DAMAGE.test(message)) && !NOT_DAMAGE.test(message) ? message : undefined;
}
