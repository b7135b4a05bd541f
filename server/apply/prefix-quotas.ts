// Keeps the quotas of prefixes and what is stored under each. Usage is derived from the keys: a
// prefix is measured in steps, in key order, and writes update the part that is already measured.

import { must } from '../../lib/base/assert.ts';
import {
  compareBytes,
  concatBytes,
  copyBytes,
  EMPTY_BYTES,
  prefixRangeEnd,
} from '../../lib/base/bytes.ts';
import { hasPrefix } from '../../lib/base/has-prefix.ts';
import type { PrefixQuota } from '../../lib/proto/gen/tenants.ts';
import { KeyValueReader } from '../mvcc/key-value.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { WriteTxn } from '../mvcc/write-txn.ts';
import { READ_SLICE_VALUES } from './limits.ts';

export interface Quota {
  readonly prefix: Uint8Array;
  /** Undefined for no upper bound. */
  readonly end: Uint8Array | undefined;
  maxBytes: number;
  maxKeys: number;
  usedBytes: number;
  usedKeys: number;
  /** The first key that is not measured yet; undefined once all are. */
  cursor: Uint8Array | undefined;
  /** The quota of the next shorter prefix. */
  parent: Quota | undefined;
}

export class PrefixQuotas {
  readonly #store: MvccStore;
  readonly #reader: KeyValueReader = new KeyValueReader();
  readonly #unmeasured: Set<Quota> = new Set();
  #sorted: Quota[] = [];
  /** Their prefixes in one buffer, and where each begins, so that a search stays in the cache. */
  #packed: Uint8Array = EMPTY_BYTES;
  #starts: number[] = [0];
  /** Bytes of key and value by index row. Valid for the live keys that a quota has measured. */
  #sizes: Uint32Array = new Uint32Array(0);

  constructor(store: MvccStore) {
    this.#store = store;
  }

  /** Sorted by prefix. */
  get all(): readonly Quota[] {
    return this.#sorted;
  }

  get isEmpty(): boolean {
    return this.#sorted.length === 0;
  }

  get isMeasured(): boolean {
    return this.#unmeasured.size === 0;
  }

  /** Starts over with these settings, which are sorted by prefix. */
  reset(settings: readonly PrefixQuota[]): void {
    this.#unmeasured.clear();
    this.#sorted = settings.map((setting) => this.#create(setting));
    this.#link();
  }

  get(prefix: Uint8Array): Quota | undefined {
    const quota = this.covering(prefix);
    return quota?.prefix.length === prefix.length ? quota : undefined;
  }

  set(setting: PrefixQuota): void {
    const known = this.get(setting.prefix);
    if (known === undefined) {
      this.#sorted.splice(this.#countUpTo(setting.prefix), 0, this.#create(setting));
      this.#link();
    } else {
      known.maxBytes = setting.maxBytes;
      known.maxKeys = setting.maxKeys;
    }
  }

  remove(prefix: Uint8Array): void {
    const known = this.get(prefix);
    if (known === undefined) return;
    this.#unmeasured.delete(known);
    this.#sorted = this.#sorted.filter((quota) => quota !== known);
    this.#link();
  }

  /** The quota with the longest prefix of a key. Its parents cover the key, too. */
  covering(key: Uint8Array): Quota | undefined {
    const count = this.#countUpTo(key);
    return count === 0 ? undefined : nearest(this.#sorted[count - 1], key);
  }

  /** The quotas whose prefixes lie in the range. An empty end means no upper bound. */
  between(begin: Uint8Array, end: Uint8Array): readonly Quota[] {
    const below = (key: Uint8Array): number => this.#countUpTo(key) - (this.get(key) ? 1 : 0);
    return this.#sorted.slice(below(begin), end.length === 0 ? undefined : below(end));
  }

  sizeOf(row: number): number {
    return this.#sizes[row] ?? 0;
  }

  /** Counts the put that `txn` made last. */
  countPut(txn: WriteTxn, key: Uint8Array, valueBytes: number): void {
    const quota = this.covering(key);
    if (quota === undefined) return;
    const row = txn.rowOf(txn.count - 1);
    const sizeBytes = key.length + valueBytes;
    if (txn.isCreate(txn.count - 1)) add(quota, key, sizeBytes, 1);
    else add(quota, key, sizeBytes - this.sizeOf(row), 0);
    this.#setSize(row, sizeBytes);
  }

  /** Counts the changes of `txn` from `first` on, which are deletions. */
  countDeletions(txn: WriteTxn, first: number): void {
    if (this.isEmpty) return;
    for (let i = first; i < txn.count; i++) {
      const key = txn.keyOf(i);
      add(this.covering(key), key, -this.sizeOf(txn.rowOf(i)), -1);
    }
  }

  /** Measures a few keys of the given quota, or of each in turn. Not inside a transaction. */
  measure(quota: Quota | undefined = this.#unmeasured.values().next().value): void {
    if (quota?.cursor === undefined) return;
    const { index, revision } = this.#store;
    const left = index.countLive(quota.cursor, quota.end);
    if (left > 0) index.walkLive(quota.cursor);
    for (let i = 0; i < Math.min(left, READ_SLICE_VALUES); i++) {
      const row = index.walkId();
      this.#reader.read(must(this.#store.valueAt(row, revision), 'a live key has a value'));
      const { keyStart, keyEnd, valueStart, valueEnd } = this.#reader;
      this.#setSize(row, keyEnd - keyStart + valueEnd - valueStart);
      quota.usedBytes += this.sizeOf(row);
      quota.usedKeys++;
      if (i + 1 < left) index.walkNextLive();
    }
    quota.cursor = left > READ_SLICE_VALUES ? index.keyCopy(index.walkId()) : undefined;
    this.#unmeasured.delete(quota);
    if (quota.cursor !== undefined) this.#unmeasured.add(quota);
  }

  #create({ prefix: borrowed, maxBytes, maxKeys }: PrefixQuota): Quota {
    const prefix = copyBytes(borrowed);
    const end = upperBound(prefixRangeEnd(prefix));
    const quota = {
      prefix,
      end,
      maxBytes,
      maxKeys,
      usedBytes: 0,
      usedKeys: 0,
      cursor: prefix,
      parent: undefined,
    };
    this.#unmeasured.add(quota);
    return quota;
  }

  #link(): void {
    this.#packed = concatBytes(this.#sorted.map(({ prefix }) => prefix));
    this.#starts = [0];
    for (const { prefix } of this.#sorted)
      this.#starts.push((this.#starts.at(-1) ?? 0) + prefix.length);
    for (const [i, quota] of this.#sorted.entries())
      quota.parent = nearest(this.#sorted[i - 1], quota.prefix);
    if (this.isEmpty) this.#sizes = new Uint32Array(0);
  }

  /** The number of prefixes that sort before the key or equal it. */
  #countUpTo(key: Uint8Array): number {
    let low = 0;
    let high = this.#sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#isUpTo(middle, key)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #isUpTo(position: number, key: Uint8Array): boolean {
    const packed = this.#packed;
    const start = this.#starts[position] as number;
    const length = (this.#starts[position + 1] as number) - start;
    const shared = Math.min(length, key.length);
    for (let i = 0; i < shared; i++) {
      const difference = (packed[start + i] as number) - (key[i] as number);
      if (difference !== 0) return difference < 0;
    }
    return length <= key.length;
  }

  #setSize(row: number, sizeBytes: number): void {
    if (row >= this.#sizes.length) {
      const larger = new Uint32Array(Math.ceil(1.5 * (row + 1)));
      larger.set(this.#sizes);
      this.#sizes = larger;
    }
    this.#sizes[row] = sizeBytes;
  }
}

/** A range end of a request, as the index takes it. */
export function upperBound(rangeEnd: Uint8Array): Uint8Array | undefined {
  return rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd;
}

function nearest(start: Quota | undefined, key: Uint8Array): Quota | undefined {
  let quota = start;
  while (quota !== undefined && !hasPrefix(key, quota.prefix)) quota = quota.parent;
  return quota;
}

function add(first: Quota | undefined, key: Uint8Array, sizeBytes: number, keyCount: number): void {
  for (let quota = first; quota !== undefined; quota = quota.parent) {
    if (quota.cursor !== undefined && compareBytes(key, quota.cursor) >= 0) continue;
    quota.usedBytes += sizeBytes;
    quota.usedKeys += keyCount;
  }
}
