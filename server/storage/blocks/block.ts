// Reads a block: consecutive records of the "key" bucket, stored as one value.
//
//   payload   etcd's key and value of each record, without separators
//   ends      for each record: 2 * its end in the payload, + 1 for a tombstone     u32, big endian
//   trailer   CRC-32C of the payload, number of records                            u32, big endian
//
// The payload is what HashKV hashes and what a leaf of bbolt holds, so both take it in one piece.

import { assert } from '../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../lib/base/backend.ts';
import {
  isBefore,
  mainOf,
  REVISION_KEY_BYTES,
  subOf,
  uint32At,
} from '../../../lib/base/revision-key.ts';

export const END_BYTES = 4;
export const TRAILER_BYTES = 8;

/** A block's entry in the directory. */
export interface BlockEntry {
  readonly firstMain: number;
  readonly firstSub: number;
  readonly lastMain: number;
  readonly lastSub: number;
  readonly count: number;
  readonly payloadBytes: number;
  readonly crc: number;
}

export class Block {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly payloadBytes: number;
  // Read once: both getters are calls into V8's runtime.
  readonly #buffer: ArrayBufferLike;
  readonly #offset: number;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    this.#buffer = bytes.buffer;
    this.#offset = bytes.byteOffset;
    this.count = uint32At(bytes, bytes.length - 4);
    this.payloadBytes = bytes.length - TRAILER_BYTES - this.count * END_BYTES;
    assert(this.count > 0 && this.start(this.count) === this.payloadBytes, 'a block is complete');
  }

  /** Where record `i` begins in the payload; for `count`, where the payload ends. */
  start(i: number): number {
    return i === 0 ? 0 : this.#end(i - 1) >>> 1;
  }

  main(i: number): number {
    return mainOf(this.bytes, this.start(i));
  }

  sub(i: number): number {
    return subOf(this.bytes, this.start(i));
  }

  isTombstone(i: number): boolean {
    return (this.#end(i) & 1) === 1;
  }

  keyBytes(i: number): number {
    return REVISION_KEY_BYTES + (this.#end(i) & 1);
  }

  /** Like `value` and `payload`, a view that keeps the whole block in memory. */
  key(i: number): Uint8Array {
    return this.#view(this.start(i), this.start(i) + this.keyBytes(i));
  }

  value(i: number): Uint8Array {
    return this.#view(this.start(i) + this.keyBytes(i), this.start(i + 1));
  }

  payload(): Uint8Array {
    return this.#view(0, this.payloadBytes);
  }

  record(i: number): RevisionRecord {
    const tombstone = this.isTombstone(i);
    return { main: this.main(i), sub: this.sub(i), tombstone, value: this.value(i) };
  }

  /** The first record at or after a revision; `count` if there is none. */
  firstFrom(main: number, sub: number): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(this.main(middle), this.sub(middle), main, sub)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The position of a record, or -1. `guess` is tried first. */
  indexOf(main: number, sub: number, tombstone: boolean, guess: number = 0): number {
    let i = guess;
    if (!this.#isAt(i, main, sub)) {
      i = this.firstFrom(main, sub);
      if (!this.#isAt(i, main, sub)) return -1;
    }
    return this.isTombstone(i) === tombstone ? i : -1;
  }

  entry(): BlockEntry {
    const { count, payloadBytes, bytes } = this;
    return {
      firstMain: this.main(0),
      firstSub: this.sub(0),
      lastMain: this.main(count - 1),
      lastSub: this.sub(count - 1),
      count,
      payloadBytes,
      crc: uint32At(bytes, bytes.length - TRAILER_BYTES),
    };
  }

  #isAt(i: number, main: number, sub: number): boolean {
    return i < this.count && this.main(i) === main && this.sub(i) === sub;
  }

  #end(i: number): number {
    return uint32At(this.bytes, this.payloadBytes + i * END_BYTES);
  }

  #view(start: number, end: number): Uint8Array {
    return new Uint8Array(this.#buffer, this.#offset + start, end - start);
  }
}

/** Whether a revision lies between the first and the last record of a block. */
export function spans(entry: BlockEntry, main: number, sub: number): boolean {
  return (
    !isBefore(main, sub, entry.firstMain, entry.firstSub) &&
    !isBefore(entry.lastMain, entry.lastSub, main, sub)
  );
}
