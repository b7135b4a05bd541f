// Allocates and reuses the key arena's byte blocks within large chunks. A block has a 31-bit
// reference: chunk number (14 bits) and offset in 8-byte units (17 bits); 0 is null. The first four
// bytes of a freed block link to the next free block of its size class.

import { assert } from '../../lib/base/assert.ts';
import { readWord, writeWord } from '../../lib/base/bytes.ts';

/**
 * Bytes of one chunk of the key arena: big enough that chunks are few, small enough to allocate in
 * no time.
 */
export const ARENA_CHUNK_BYTES: number = 1 << 20;

/**
 * Keys above this many bytes get a chunk of their own, so that the waste at a chunk's end stays
 * small.
 */
export const ARENA_OWN_CHUNK_BYTES: number = ARENA_CHUNK_BYTES >>> 3;

/** Chunks an arena may have; a key reference keeps 14 bits for the chunk. 16 GiB of key bytes. */
const ARENA_CHUNKS_MAX = 1 << 14;

const UNIT_SHIFT = 3;
const OFFSET_BITS = 17;
const OFFSET_MASK = (1 << OFFSET_BITS) - 1;

/**
 * Blocks up to this many units have a free list of their own size; longer ones share lists, see
 * `classOf`.
 */
const EXACT_UNITS = 32;
const CLASSES = EXACT_UNITS + 64;

export class ArenaBlocks {
  readonly #chunks: Uint8Array[] = [];
  /** Heads of the free lists, by size class. */
  readonly #free: Uint32Array = new Uint32Array(CLASSES);
  /** Reusable numbers of dedicated chunks whose key was freed. */
  readonly #freeChunks: number[] = [];
  /** The chunk that new blocks are allocated from, and its first unused unit. */
  #current = -1;
  #top = 0;
  #usedBytes = 0;
  #reservedBytes = 0;

  /** Bytes of live blocks, with their rounding. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Bytes of all chunks. */
  get reservedBytes(): number {
    return this.#reservedBytes;
  }

  /** The chunk in which a block lies at `offsetOf(ref)`. */
  chunkOf(ref: number): Uint8Array {
    return this.#chunks[ref >>> OFFSET_BITS] as Uint8Array;
  }

  /** Frees a block. `sizeBytes` must be the size it was allocated with. */
  free(ref: number, sizeBytes: number): void {
    const units = (sizeBytes + 7) >>> UNIT_SHIFT;
    const number = ref >>> OFFSET_BITS;
    const chunk = this.#chunks[number] as Uint8Array;
    if (chunk.length !== ARENA_CHUNK_BYTES) {
      this.#usedBytes -= chunk.length;
      this.#reservedBytes -= chunk.length;
      this.#chunks[number] = new Uint8Array(0);
      this.#freeChunks.push(number);
      return;
    }
    const reserved = unitsReserved(units);
    this.#usedBytes -= reserved << UNIT_SHIFT;
    this.#pushFree(ref, reserved);
  }

  /** Allocates an uninitialized block of `sizeBytes` (at least 1). */
  allocate(sizeBytes: number): number {
    const units = (sizeBytes + 7) >>> UNIT_SHIFT;
    if (units << UNIT_SHIFT > ARENA_OWN_CHUNK_BYTES)
      return this.#allocateChunk(units << UNIT_SHIFT);
    const reserved = unitsReserved(units);
    this.#usedBytes += reserved << UNIT_SHIFT;
    const free = this.#popFree(classOf(reserved));
    if (free !== 0) return free;
    if (this.#current < 0 || this.#top + reserved > ARENA_CHUNK_BYTES >>> UNIT_SHIFT) {
      this.#current = this.#addChunk(ARENA_CHUNK_BYTES);
      // Unit 0 of the first chunk stays unused because reference 0 is null.
      this.#top = this.#current === 0 ? 1 : 0;
    }
    const ref = (this.#current << OFFSET_BITS) | this.#top;
    this.#top += reserved;
    return ref;
  }

  #allocateChunk(sizeBytes: number): number {
    // `free` recognizes a dedicated chunk by its size, so it must differ from the regular size.
    const size = sizeBytes === ARENA_CHUNK_BYTES ? sizeBytes + 8 : sizeBytes;
    this.#usedBytes += size;
    const number = this.#addChunk(size);
    return number << OFFSET_BITS;
  }

  #addChunk(sizeBytes: number): number {
    this.#reservedBytes += sizeBytes;
    const reused = sizeBytes === ARENA_CHUNK_BYTES ? undefined : this.#freeChunks.pop();
    const number = reused ?? this.#chunks.length;
    assert(number < ARENA_CHUNKS_MAX, `key arena is full: ${number} chunks`);
    // Chunk 0 must be a regular one, so that offset 0 of it can stay unused.
    if (number === 0 && sizeBytes !== ARENA_CHUNK_BYTES) {
      this.#current = this.#addChunk(ARENA_CHUNK_BYTES);
      this.#top = 1;
      this.#chunks.push(new Uint8Array(sizeBytes));
      return 1;
    }
    if (number === this.#chunks.length) this.#chunks.push(new Uint8Array(sizeBytes));
    else this.#chunks[number] = new Uint8Array(sizeBytes);
    return number;
  }

  #pushFree(ref: number, reserved: number): void {
    const sizeClass = classOf(reserved);
    writeWord(this.chunkOf(ref), offsetOf(ref), this.#free[sizeClass] as number);
    this.#free[sizeClass] = ref;
  }

  #popFree(sizeClass: number): number {
    const ref = this.#free[sizeClass] as number;
    if (ref === 0) return 0;
    this.#free[sizeClass] = readWord(this.chunkOf(ref), offsetOf(ref));
    return ref;
  }
}

export function offsetOf(ref: number): number {
  return (ref & OFFSET_MASK) << UNIT_SHIFT;
}

/**
 * Units a block of `units` takes: exact while small, then rounded up to a fourth of a power of two.
 */
function unitsReserved(units: number): number {
  if (units <= EXACT_UNITS) return units;
  const step = 1 << (29 - Math.clz32(units - 1));
  return (units + step - 1) & -step;
}

/** The free list of blocks of exactly `reserved` units, a value that `unitsReserved` gives. */
function classOf(reserved: number): number {
  if (reserved <= EXACT_UNITS) return reserved;
  const shift = 29 - Math.clz32(reserved - 1);
  return EXACT_UNITS + (shift - 3) * 4 + ((reserved - 1) >>> shift) - 3;
}
