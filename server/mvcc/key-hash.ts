// A hash table from key to index row. Most requests address one existing key, and a tree descent
// costs about ten cache misses at a million keys. Ordering remains the tree's job.
//
// Extendible hashing: the high bits of a hash select a segment through the directory, and the low
// bits a slot. A full segment is split in two, so the table grows incrementally. Example with 2
// directory bits:
//   directory 00 01 10 11 -> segments A A B C     A has depth 1, B and C depth 2
//   A is full: it becomes A0 (hashes 00...) and A1 (hashes 01...); the directory does not grow
//   B is full: the directory doubles to 3 bits, then B becomes B0 (100...) and B1 (101...)
// Keys crafted to collide would grow the directory without bound. At the maximum depth a full
// segment therefore accepts no more keys, and lookups fall back to the tree. The same applies to
// keys from an index checkpoint, which are added in the background after startup.

import { assert } from '../../lib/base/assert.ts';
import type { EntryTable } from './entry-table.ts';
import type { KeyArena } from './key-arena.ts';

/** Bits of the key hash's directory: more than the keys that fit into memory need. */
const HASH_DEPTH_MAX = 20;

const SEGMENT_PLACES = 1024;
const PLACE_MASK = SEGMENT_PLACES - 1;

/**
 * A segment splits at a load of 13/16, where a miss probes 15 slots (two cache lines) on average. A
 * key takes 10 bytes before a split and 20 after.
 */
const SEGMENT_KEYS_MAX = (SEGMENT_PLACES * 13) / 16;

/** Scratch copy of the segment being split. */
const splitPlaces = new Uint32Array(2 * SEGMENT_PLACES);

class Segment {
  /** Pairs of hash and row id; id 0 marks an empty slot. */
  readonly places: Uint32Array = new Uint32Array(2 * SEGMENT_PLACES);
  /** Leading hash bits that all keys of the segment share. */
  depth: number;
  count = 0;

  constructor(depth: number) {
    this.depth = depth;
  }
}

export class KeyHash {
  readonly #arena: KeyArena;
  readonly #entries: EntryTable;
  #depth = 1;
  #directory: Segment[] = [new Segment(1), new Segment(1)];
  #leftOut = 0;
  /** Hash of the key last passed to `find`. */
  #hash = 0;

  constructor(arena: KeyArena, entries: EntryTable) {
    this.#arena = arena;
    this.#entries = entries;
  }

  /** True if every key is in the table, so a miss is definitive. */
  get isComplete(): boolean {
    return this.#leftOut === 0;
  }

  /** The row of `key`, 0 when the table does not have it. */
  find(key: Uint8Array): number {
    const hash = hashOf(key);
    this.#hash = hash;
    const segment = this.#directory[hash >>> (32 - this.#depth)] as Segment;
    const places = segment.places;
    let place = hash & PLACE_MASK;
    for (;;) {
      const id = places[2 * place + 1] as number;
      if (id === 0) return 0;
      if (places[2 * place] === hash) {
        if (this.#arena.compareFrom(this.#entries.keyRef(id), key, 0) === 0) return id;
      }
      place = (place + 1) & PLACE_MASK;
    }
  }

  /** Adds the row for the key of the preceding unsuccessful `find`. */
  addLast(id: number): void {
    const hash = this.#hash;
    let segment = this.#directory[hash >>> (32 - this.#depth)] as Segment;
    while (segment.count === SEGMENT_KEYS_MAX) {
      if (segment.depth === HASH_DEPTH_MAX) {
        this.#leftOut++;
        return;
      }
      this.#split(segment, hash);
      segment = this.#directory[hash >>> (32 - this.#depth)] as Segment;
    }
    insert(segment, hash, id);
  }

  /** Counts new rows that are not added: until `adopt`, only the tree finds them. */
  leaveOut(count: number): void {
    this.#leftOut += count;
  }

  /** Adds a row if it was left out. */
  adopt(key: Uint8Array, id: number): void {
    if (this.find(key) === id) return;
    this.#leftOut--;
    this.addLast(id);
  }

  remove(key: Uint8Array, id: number): void {
    if (this.find(key) !== id) {
      assert(this.#leftOut > 0, 'a key is in the table or was left out');
      this.#leftOut--;
      return;
    }
    const segment = this.#directory[this.#hash >>> (32 - this.#depth)] as Segment;
    const places = segment.places;
    let hole = this.#hash & PLACE_MASK;
    while (places[2 * hole + 1] !== id) hole = (hole + 1) & PLACE_MASK;
    segment.count--;
    // Shift later keys into the hole where allowed, so that no probe ends early.
    let place = (hole + 1) & PLACE_MASK;
    while (places[2 * place + 1] !== 0) {
      const home = (places[2 * place] as number) & PLACE_MASK;
      if (((place - home) & PLACE_MASK) >= ((place - hole) & PLACE_MASK)) {
        places[2 * hole] = places[2 * place] as number;
        places[2 * hole + 1] = places[2 * place + 1] as number;
        hole = place;
      }
      place = (place + 1) & PLACE_MASK;
    }
    places[2 * hole] = 0;
    places[2 * hole + 1] = 0;
  }

  /**
   * Reuses the segment for the lower half, because a discarded segment would stay resident as free
   * memory.
   */
  #split(low: Segment, hash: number): void {
    if (low.depth === this.#depth) this.#doubleDirectory();
    const span = 1 << (this.#depth - low.depth);
    const first = (hash >>> (32 - low.depth)) * span;
    const bit = 31 - low.depth;
    const high = new Segment(++low.depth);
    splitPlaces.set(low.places);
    low.places.fill(0);
    low.count = 0;
    for (let i = 0; i < SEGMENT_PLACES; i++) {
      const id = splitPlaces[2 * i + 1] as number;
      if (id === 0) continue;
      const key = splitPlaces[2 * i] as number;
      insert(((key >>> bit) & 1) === 0 ? low : high, key, id);
    }
    this.#directory.fill(high, first + span / 2, first + span);
  }

  #doubleDirectory(): void {
    const doubled: Segment[] = [];
    for (const segment of this.#directory) doubled.push(segment, segment);
    this.#directory = doubled;
    this.#depth++;
  }
}

function insert(segment: Segment, hash: number, id: number): void {
  const places = segment.places;
  let place = hash & PLACE_MASK;
  while (places[2 * place + 1] !== 0) place = (place + 1) & PLACE_MASK;
  places[2 * place] = hash;
  places[2 * place + 1] = id;
  segment.count++;
}

/**
 * 32 bits of a key: four bytes a step, then mixed so that high and low bits depend on all of them
 * (Murmur 3).
 */
function hashOf(key: Uint8Array): number {
  const length = key.length;
  let hash = length;
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    const word =
      (key[i] as number) |
      ((key[i + 1] as number) << 8) |
      ((key[i + 2] as number) << 16) |
      ((key[i + 3] as number) << 24);
    hash = Math.imul(hash ^ Math.imul(word ^ (word >>> 15), 0x85ebca6b), 0xc2b2ae35);
    hash ^= hash >>> 13;
  }
  for (; i < length; i++) hash = Math.imul(hash ^ (key[i] as number), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
