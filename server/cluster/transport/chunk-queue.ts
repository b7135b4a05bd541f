// Buffers chunks of any size and returns pieces of a requested size. A piece within one chunk is a
// view; a piece that spans chunks is copied once.

import { at } from '../../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { allocateBytes } from '../../../lib/base/slab.ts';
import { ProtocolError } from './protocol-error.ts';

const TWO_32 = 4294967296;

export class ChunkQueue {
  readonly #chunks: Uint8Array[] = [];
  /** The first unconsumed chunk. The next `push` drops earlier ones. */
  #head = 0;
  /** Bytes used of that chunk. */
  #offset = 0;
  #sizeBytes = 0;

  /** Bytes that can be taken. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    if (this.#head > 0) {
      this.#chunks.splice(0, this.#head);
      this.#head = 0;
    }
    this.#chunks.push(chunk);
    this.#sizeBytes += chunk.length;
  }

  /** The next byte. The caller knows that there is one. */
  byte(): number {
    const byte = at(at(this.#chunks, this.#head), this.#offset);
    this.#advance(1);
    return byte;
  }

  /** Eight bytes as a big-endian number. Throws ProtocolError beyond 2^53. */
  uint64(): number {
    const chunk = at(this.#chunks, this.#head);
    const isWhole = chunk.length - this.#offset >= 8;
    const from = isWhole ? this.#offset : 0;
    const bytes = isWhole ? chunk : this.take(8);
    if (isWhole) this.#advance(8);
    let hi = 0;
    let lo = 0;
    for (let i = from; i < from + 4; i++) {
      hi = hi * 256 + (bytes[i] as number);
      lo = lo * 256 + (bytes[i + 4] as number);
    }
    const value = hi === 0 ? lo : hi * TWO_32 + lo;
    if (!Number.isSafeInteger(value)) throw new ProtocolError(`number too large: ${value}`);
    return value;
  }

  /** The next `sizeBytes` bytes. The caller knows that they are there. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes === 0) return EMPTY_BYTES;
    const chunk = at(this.#chunks, this.#head);
    if (chunk.length - this.#offset >= sizeBytes) {
      const view = chunk.subarray(this.#offset, this.#offset + sizeBytes);
      this.#advance(sizeBytes);
      return view;
    }
    const joined = allocateBytes(sizeBytes);
    let filled = 0;
    while (filled < sizeBytes) {
      const source = at(this.#chunks, this.#head);
      const size = Math.min(source.length - this.#offset, sizeBytes - filled);
      joined.set(source.subarray(this.#offset, this.#offset + size), filled);
      filled += size;
      this.#advance(size);
    }
    return joined;
  }

  /** All buffered bytes, in pieces, without copying. */
  takeAll(): Uint8Array[] {
    const pieces: Uint8Array[] = [];
    while (this.#sizeBytes > 0) {
      pieces.push(this.take(at(this.#chunks, this.#head).length - this.#offset));
    }
    return pieces;
  }

  #advance(sizeBytes: number): void {
    this.#offset += sizeBytes;
    this.#sizeBytes -= sizeBytes;
    if (this.#offset < at(this.#chunks, this.#head).length) return;
    this.#head++;
    this.#offset = 0;
    if (this.#sizeBytes > 0) return;
    this.#chunks.length = 0;
    this.#head = 0;
  }
}
