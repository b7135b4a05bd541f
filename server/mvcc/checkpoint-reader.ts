// Reads an index checkpoint (format: index-checkpoint.ts) and checks that it is complete, belongs
// to this store and is not older than the compact revision.

import { assert } from '../../lib/base/assert.ts';
import type { Backend } from '../../lib/base/backend.ts';
import { EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { END_PIECE, HEAD_PIECE, ROWS_PIECE, recordChecksum } from './index-checkpoint.ts';
import { KeyIndex } from './key-index.ts';
import { INDEX_CHECKPOINT_VERSION } from './limits.ts';

/** Returns the pieces in order. The source is responsible for verifying their integrity. */
export interface CheckpointSource {
  /** The next piece, valid until the next call; undefined at the end or on corruption. */
  next(): Uint8Array | undefined;
}

export interface IndexCheckpoint {
  readonly index: KeyIndex;
  /** The checkpoint includes all records up to this revision... */
  readonly begun: number;
  /** ...none after this one, and some in between. */
  readonly ended: number;
  /** Checksum of the first record of revision `ended`. */
  readonly checksum: number;
  /** Lease of every live key that has one, by index row. */
  readonly leases: Map<number, bigint>;
}

/** The store's recorded compaction progress; -1 if it was never compacted. */
export interface CompactMarks {
  readonly finished: number;
  readonly scheduled: number;
}

/**
 * Reads a checkpoint without accessing the store. Returns undefined if it is incomplete or has
 * another format.
 */
export function readCheckpoint(source: CheckpointSource): IndexCheckpoint | undefined {
  const head = new PieceReader(source.next());
  if (head.kind !== HEAD_PIECE || head.number() !== INDEX_CHECKPOINT_VERSION) return undefined;
  const begun = head.number();
  const loader = new RowLoader();
  let piece = new PieceReader(source.next());
  for (; piece.kind === ROWS_PIECE; piece = new PieceReader(source.next())) loader.load(piece);
  if (piece.kind !== END_PIECE) return undefined;
  const { index, leases } = loader;
  index.endAppend();
  return { index, leases, begun, ended: piece.number(), checksum: piece.number() };
}

/** Compacts a checkpoint to match the store. Returns undefined if it is unusable for this store. */
export function fitCheckpoint(
  checkpoint: IndexCheckpoint,
  backend: Backend,
  marks: CompactMarks,
): IndexCheckpoint | undefined {
  // A later compaction may have deleted records that the checkpoint never saw.
  if (Math.max(marks.finished, marks.scheduled) > checkpoint.begun) return undefined;
  if (recordChecksum(backend, checkpoint.ended) !== checkpoint.checksum) return undefined;
  compactRows(checkpoint.index, marks.finished);
  return checkpoint;
}

/** Drops the records that were compacted during or after the checkpoint. */
function compactRows(index: KeyIndex, revision: number): void {
  if (revision < 0) return;
  const end = index.endId;
  for (let id = 1; id < end; id++) index.compactRow(id, revision);
}

class RowLoader {
  readonly index: KeyIndex = new KeyIndex();
  readonly leases: Map<number, bigint> = new Map();
  #buffer: Uint8Array = new Uint8Array(1024);
  #key: Uint8Array = EMPTY_BYTES;
  #row = 0;

  load(piece: PieceReader): void {
    // A key with many records continues in the next piece.
    for (let isFirst = true; !piece.isAtEnd; isFirst = false) this.#loadRow(piece, isFirst);
  }

  #loadRow(piece: PieceReader, isFirst: boolean): void {
    const { index } = this;
    const shared = piece.number();
    const key = this.#readKey(piece, shared);
    const goesOn = isFirst && this.#row !== 0 && equalBytes(index.keyView(this.#row), key);
    const row = goesOn ? this.#row : index.appendKey(key, shared);
    const head = piece.number();
    for (let count = Math.floor(head / 2); count > 0; count--) {
      const main = piece.number();
      const sub = piece.number();
      const version = piece.number();
      const create = version === 0 ? 0 : main - piece.number();
      index.appendRecord(row, main, sub, create, version);
    }
    this.#row = row;
    if (head % 2 === 1) this.leases.set(row, piece.lease());
  }

  /** The next key, valid until the next call. */
  #readKey(piece: PieceReader, shared: number): Uint8Array {
    const own = piece.number();
    const length = shared + own;
    if (length > this.#buffer.length) {
      const larger = new Uint8Array(2 * length);
      larger.set(this.#buffer);
      this.#buffer = larger;
      this.#key = larger.subarray(0, length);
    }
    piece.copy(this.#buffer, shared, own);
    // Adjacent keys often have the same length, so the view can be reused.
    if (this.#key.length !== length) this.#key = this.#buffer.subarray(0, length);
    return this.#key;
  }
}

const NO_KIND = 0;

/** Reads the numbers and bytes of a piece. */
class PieceReader {
  readonly kind: number;
  readonly #bytes: Uint8Array;
  #at = 1;

  constructor(bytes: Uint8Array | undefined) {
    this.#bytes = bytes ?? new Uint8Array(1);
    this.kind = this.#bytes[0] ?? NO_KIND;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  number(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#at++] as number;
    if (byte < 0x80) return byte;
    let value = byte & 0x7f;
    for (let unit = 0x80; ; unit *= 0x80) {
      byte = bytes[this.#at++] as number;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value;
      assert(byte !== undefined, 'a number ends inside its piece');
    }
  }

  lease(): bigint {
    const { buffer, byteOffset } = this.#bytes;
    const lease = new DataView(buffer, byteOffset).getBigInt64(this.#at, true);
    this.#at += 8;
    return lease;
  }

  copy(target: Uint8Array, at: number, count: number): void {
    const bytes = this.#bytes;
    const from = this.#at;
    for (let i = 0; i < count; i++) target[at + i] = bytes[from + i] as number;
    this.#at = from + count;
  }
}
