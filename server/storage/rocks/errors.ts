// The store's errors, from opening the data directory or from later I/O.

import { messageOf } from '../../../lib/base/message-of.ts';

export type StoreOpenFailure =
  | 'locked'
  | 'unreadable'
  /** The store is intact, but not the one that the caller expects. */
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
 * A read or write of the live store failed: a full disk, an I/O error or corruption. Memory may now
 * be ahead of the disk, so the process must report it and exit, as etcd does.
 */
export class StoreFatalError extends Error {
  override readonly name: string = 'StoreFatalError';
}

/** A read has met damage, and the member knows of it. See `readFailureOf`. */
export class DamagedReadError extends StoreFatalError {
  readonly isDamagedRead: true = true;
}

/** Building a new generation failed. The live one is untouched and the caller may retry. */
export class GenerationBuildError extends Error {
  override readonly name: string = 'GenerationBuildError';
}

/** A snapshot could not be written; the store is untouched. */
export class SnapshotExportError extends Error {
  override readonly name: string = 'SnapshotExportError';
}

const DAMAGE = /\bCorruption: |While (?:p?read|reading).*Input\/output error/;

/** RocksDB also calls a file corrupt that it cannot open, whatever the reason. */
const NOT_DAMAGE =
  /no space left|quota exceeded|permission denied|not permitted|read-only file|too many open|cannot allocate|format_version|not implemented/i;

/**
 * The error's message if it indicates corrupt store files; otherwise undefined. It matches on text
 * because only the text arrives from another thread.
 */
export function damageOf(error: unknown): string | undefined {
  let root = error;
  while (root instanceof Error && root.cause !== undefined) root = root.cause;
  const message = messageOf(root).replace(/\s+/g, ' ').trim();
  const isInvalid = root instanceof StoreOpenError && root.failure === 'unreadable';
  return (isInvalid || DAMAGE.test(message)) && !NOT_DAMAGE.test(message) ? message : undefined;
}

/** True for an I/O error of a read. The stored bytes may still be intact. */
export function isReadError(error: unknown): boolean {
  return damageOf(error)?.includes('Input/output error') === true;
}

/** True for a corrupt block or table, which a salvage can skip. It needs an intact manifest. */
export function isSalvageable(error: unknown): boolean {
  return damageOf(error)?.includes('Corruption') === true;
}
