// The interface of a bucket: storage outside a member for named files, each written once and as a
// whole. Backups and archived logs go there.
import type { Readable } from 'node:stream';

/** A file that is there. */
export interface StoredFile {
  readonly name: string;
  readonly sizeBytes: number;
}

/** What is to be stored. */
export interface NewFile {
  readonly sizeBytes: number;
  /** SHA-256 of the bytes, hexadecimal: what does not have it is not stored. */
  readonly sha256: string;
  /** Called when the name was found free; again if the server knows no conditional writes. */
  readonly read: () => Readable;
}

export interface Bucket {
  /**
   * Fulfilled when the file is there, whole. Rejects with `taken` when there is one of this name,
   * which is left as it is.
   */
  put(name: string, file: NewFile): Promise<void>;
  /** Undefined when there is none. */
  find(name: string): Promise<StoredFile | undefined>;
  /** The bytes of a file; rejects with `missing` when there is none. */
  read(name: string): Promise<Readable>;
  /** Files whose names begin with `prefix`, in the order of names. */
  list(prefix: string): AsyncIterable<StoredFile>;
  /** What is gone already is no failure. */
  remove(name: string): Promise<void>;
  /** Removes what writers that died have left below a folder, where the bucket itself does not. */
  sweep?(folder: string): Promise<void>;
  close(): void;
}

/**
 * taken: there is a file of this name. missing: there is none. denied: who asks may not. damaged:
 * the bytes are not those that were promised. invalid: no bucket or file can be meant.
 */
export type BucketFailure = 'taken' | 'missing' | 'denied' | 'damaged' | 'invalid';

/**
 * Told by its `failure`, not by its class: the part for S3 is a bundle with a class of its own.
 */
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
