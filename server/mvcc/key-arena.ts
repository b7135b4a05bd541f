// Stores the bytes of all indexed keys. A key is a block reference, because at a million keys
// JavaScript objects would cost more than the keys themselves. Adjacent keys usually start alike,
// so they may share a prefix:
//
//   short key   | length < 128 | bytes |
//   long key    | 255 | length (4) | bytes |
//   suffix      | 128 + own length | shared length | prefix (4) | own bytes |
//   prefix      | length | users (4) | bytes |               freed with its last user
//
//   prefix "/registry/pods/shop/web-"   <- 24 shared + "a1"     /registry/pods/shop/web-a1
//                                       <- 20 shared + "db-0"   /registry/pods/shop/db-0

import { readWord, writeWord } from '../../lib/base/bytes.ts';
import { Slab } from '../../lib/base/slab.ts';
import { ArenaBlocks, offsetOf } from './arena-blocks.ts';
import { VALUE_SLAB_BYTES, VALUE_SLAB_ITEM_BYTES_MAX } from './limits.ts';

/** The longest shared prefix and suffix of a key. Each length must fit in its byte. */
const PREFIX_BYTES_MAX = 255;
const SUFFIX_BYTES_MAX = 126;

/**
 * A new prefix must be this much longer than the neighbour's, so that a few keys repay its cost.
 */
const PREFIX_GAIN_BYTES_MIN = 12;

// Tags in a key's first byte.
const SUFFIX = 128;
const LONG = 255;

const LONG_HEAD_BYTES = 5;
const SUFFIX_HEAD_BYTES = 6;
const PREFIX_HEAD_BYTES = 5;

export class KeyArena {
  readonly #blocks: ArenaBlocks = new ArenaBlocks();
  /** For views of prefixed keys. On the shared slab, responses would keep them alive. */
  readonly #joined: Slab = new Slab(VALUE_SLAB_BYTES, VALUE_SLAB_ITEM_BYTES_MAX);
  // The key that `#open` read last. Its byte i is in `#prefix` while i < `#shared`, and from there
  // at `#base + i` of its own chunk.
  #length = 0;
  #shared = 0;
  #prefix = 0;
  #base = 0;

  /** Bytes of live blocks, including headers and rounding. */
  get usedBytes(): number {
    return this.#blocks.usedBytes;
  }

  /** Bytes of all chunks. */
  get reservedBytes(): number {
    return this.#blocks.reservedBytes;
  }

  /** Stores a key whole. */
  add(key: Uint8Array): number {
    const isShort = key.length < SUFFIX;
    const headBytes = isShort ? 1 : LONG_HEAD_BYTES;
    const ref = this.#blocks.allocate(headBytes + key.length);
    const chunk = this.#blocks.chunkOf(ref);
    const at = offsetOf(ref);
    chunk[at] = isShort ? key.length : LONG;
    if (!isShort) writeWord(chunk, at + 1, key.length);
    chunk.set(key, at + headBytes);
    return ref;
  }

  /**
   * Stores a key, sharing a prefix with the stored key `neighbour` if that saves memory. Their
   * first `from` bytes must be equal.
   */
  addBeside(key: Uint8Array, neighbour: number, from: number): number {
    const order = this.compareFrom(neighbour, key, from);
    const common = Math.min(order === 0 ? key.length : Math.abs(order) - 1, PREFIX_BYTES_MAX);
    const inherited = Math.min(common, this.#shared);
    const isNew = common >= inherited + PREFIX_GAIN_BYTES_MIN;
    const shared = isNew ? common : inherited;
    if (shared <= SUFFIX_HEAD_BYTES || key.length - shared > SUFFIX_BYTES_MAX) return this.add(key);
    return this.#addSuffix(key, shared, isNew ? this.#addPrefix(key, shared) : this.#prefix);
  }

  /** Frees a key. The reference must not be used again. */
  free(ref: number): void {
    this.#open(ref);
    this.#blocks.free(ref, this.#base + this.#length - offsetOf(ref));
    if (this.#shared > 0) this.#countUsers(this.#prefix, -1);
  }

  /** The key, maybe as a view of the arena: valid until it is freed, never to be changed. */
  view(ref: number): Uint8Array {
    const chunk = this.#open(ref);
    if (this.#shared === 0) return chunk.subarray(this.#base, this.#base + this.#length);
    const key = this.#joined.take(this.#length);
    this.write(ref, key, 0);
    return key;
  }

  lengthOf(ref: number): number {
    this.#open(ref);
    return this.#length;
  }

  /** Copies the key into `target`, from `start` on. */
  write(ref: number, target: Uint8Array, start: number): void {
    const chunk = this.#open(ref);
    const base = this.#base;
    const shared = this.#shared;
    const length = this.#length;
    if (shared > 0) {
      const prefix = this.#blocks.chunkOf(this.#prefix);
      const at = offsetOf(this.#prefix) + PREFIX_HEAD_BYTES;
      for (let i = 0; i < shared; i++) target[start + i] = prefix[at + i] as number;
    }
    // A view pays only for a long key, which is never stored as a suffix.
    if (length - shared > SUFFIX_BYTES_MAX) target.set(chunk.subarray(base, base + length), start);
    else for (let i = shared; i < length; i++) target[start + i] = chunk[base + i] as number;
  }

  /** A copy of the key. */
  copy(ref: number): Uint8Array {
    return this.view(ref).slice();
  }

  /**
   * Compares the stored key with `key`, both known to share their first `from` bytes. 0 when equal;
   * otherwise the sign says how the stored key sorts and the magnitude is the length of the common
   * prefix plus one, so that a binary search need not compare that prefix again.
   */
  compareFrom(ref: number, key: Uint8Array, from: number): number {
    const chunk = this.#open(ref);
    const length = this.#length;
    const end = Math.min(length, key.length);
    const shared = Math.min(this.#shared, end);
    let order = 0;
    if (from < shared) {
      const at = offsetOf(this.#prefix) + PREFIX_HEAD_BYTES;
      order = compareSpan(this.#blocks.chunkOf(this.#prefix), at, key, from, shared);
    }
    if (order === 0) order = compareSpan(chunk, this.#base, key, Math.max(from, shared), end);
    if (order !== 0 || length === key.length) return order;
    return length < key.length ? -(end + 1) : end + 1;
  }

  /** Loads a key's header into the fields and returns its chunk. */
  #open(ref: number): Uint8Array {
    const chunk = this.#blocks.chunkOf(ref);
    const at = offsetOf(ref);
    const first = chunk[at] as number;
    if (first < SUFFIX || first === LONG) {
      this.#shared = 0;
      this.#length = first === LONG ? readWord(chunk, at + 1) : first;
      this.#base = at + (first === LONG ? LONG_HEAD_BYTES : 1);
      return chunk;
    }
    const shared = chunk[at + 1] as number;
    this.#shared = shared;
    this.#prefix = readWord(chunk, at + 2);
    this.#length = shared + first - SUFFIX;
    this.#base = at + SUFFIX_HEAD_BYTES - shared;
    return chunk;
  }

  #addSuffix(key: Uint8Array, shared: number, prefix: number): number {
    const ref = this.#blocks.allocate(SUFFIX_HEAD_BYTES + key.length - shared);
    const chunk = this.#blocks.chunkOf(ref);
    const at = offsetOf(ref);
    chunk[at] = SUFFIX + key.length - shared;
    chunk[at + 1] = shared;
    writeWord(chunk, at + 2, prefix);
    const base = at + SUFFIX_HEAD_BYTES - shared;
    for (let i = shared; i < key.length; i++) chunk[base + i] = key[i] as number;
    this.#countUsers(prefix, 1);
    return ref;
  }

  #addPrefix(key: Uint8Array, length: number): number {
    const prefix = this.#blocks.allocate(PREFIX_HEAD_BYTES + length);
    const chunk = this.#blocks.chunkOf(prefix);
    const at = offsetOf(prefix);
    chunk[at] = length;
    writeWord(chunk, at + 1, 0);
    chunk.set(key.subarray(0, length), at + PREFIX_HEAD_BYTES);
    return prefix;
  }

  #countUsers(prefix: number, change: number): void {
    const chunk = this.#blocks.chunkOf(prefix);
    const at = offsetOf(prefix);
    const users = readWord(chunk, at + 1) + change;
    if (users > 0) writeWord(chunk, at + 1, users);
    else this.#blocks.free(prefix, PREFIX_HEAD_BYTES + (chunk[at] as number));
  }
}

/**
 * Compares bytes [from, to) of `key` with those offset by `base`. The result is as for
 * `compareFrom`.
 */
function compareSpan(
  chunk: Uint8Array,
  base: number,
  key: Uint8Array,
  from: number,
  to: number,
): number {
  for (let i = from; i < to; i++) {
    const stored = chunk[base + i] as number;
    const given = key[i] as number;
    if (stored !== given) return stored < given ? -(i + 1) : i + 1;
  }
  return 0;
}
