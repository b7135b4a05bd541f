// The interface of a bucket: storage outside a member for named files, each written once and as a
// whole. Backups and archived logs go there.
import type { Readable } from 'node:stream';

export interface StoredFile {
  readonly name: string;
  readonly sizeBytes: number;
}

/** A file to store. */
export interface NewFile {
  readonly sizeBytes: number;
  /** The expected SHA-256, in hexadecimal. Content that does not match is not stored. */
  readonly sha256: string;
  /** Called once the name is known to be free, and again if the server lacks conditional writes. */
  readonly read: () => Readable;
}

export interface Bucket {
  /**
   * Resolves when the whole file is stored. Rejects with `taken` if the name exists, and leaves
   * that file unchanged.
   */
  put(name: string, file: NewFile): Promise<void>;
  /** Undefined when there is none. */
  find(name: string): Promise<StoredFile | undefined>;
  /** The bytes of a file; rejects with `missing` when there is none. */
  read(name: string): Promise<Readable>;
  /** Files whose names begin with `prefix`, sorted by name. */
  list(prefix: string): AsyncIterable<StoredFile>;
  /** Succeeds if the file does not exist. */
  remove(name: string): Promise<void>;
  /**
   * Removes partial files of crashed writers under a folder, if the storage does not do so itself.
   */
  sweep?(folder: string): Promise<void>;
  close(): void;
}

/**
 * taken: the file exists. missing: it does not. denied: the caller lacks permission. damaged: the
 * content differs from what was declared. invalid: the address or name is malformed.
 */
export type BucketFailure = 'taken' | 'missing' | 'denied' | 'damaged' | 'invalid';

/** Identify it by `failure`, not by class: the S3 bundle has its own copy of the class. */
export class BucketError extends Error {
  readonly failure: BucketFailure;

  constructor(failure: BucketFailure, message: string, options?: ErrorOptions) {
    super(message, options);
    this.failure = failure;
  }
}

/**
 * Names are paths: parts of letters, digits, dots, hyphens and underscores, none of which begins
 * with a dot. Throws for others.
 */
export function checkName(name: string): void {
  if (/^[A-Za-z0-9_-][-\w.]*(?:\/[A-Za-z0-9_-][-\w.]*)*$/.test(name)) return;
  throw new BucketError('invalid', `${JSON.stringify(name)} is no name for a file in a bucket`);
}
