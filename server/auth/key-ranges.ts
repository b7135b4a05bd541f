// The keys that a user may read or write, as sorted disjoint intervals, so that a check is one
// binary search. etcd keeps the granted intervals in a tree and merges them on each check:
// pkg/adt/interval_tree.go.
//
//     granted   [a, c)  [b, e)  [e, f)  [x]        x alone is ["x", "x\0")
//     kept      [a, f)  [x, x\0)                   adjacent ranges are merged
//
// The intervals of a large role are kept once, and shared by its users. Checks search those too.

import { compareBytes, EMPTY_BYTES } from '../../lib/base/bytes.ts';

/** An interval of keys as requests and permissions name it. */
export interface KeyRange {
  readonly key: Uint8Array;
  /** Empty for a single key, "\0" for no upper bound. */
  readonly rangeEnd: Uint8Array;
}

/** Marks an unbounded interval in `ends`. No real end is empty. */
const NO_END = EMPTY_BYTES;

export class KeyRanges {
  readonly #begins: Uint8Array[] = [];
  readonly #ends: Uint8Array[] = [];
  readonly #shared: readonly KeyRanges[];

  /**
   * The union of `granted` and `shared`. Intervals that hold no key are left out: stores before
   * etcd 3.5.8 have some.
   */
  constructor(granted: readonly KeyRange[], shared: readonly KeyRanges[] = []) {
    this.#shared = shared;
    const usable = granted.filter(isPermissionRange);
    usable.sort((a, b) => compareBytes(a.key, b.key));
    for (const { key, rangeEnd } of usable) this.#add(key, endOf(key, rangeEnd));
  }

  /** Ascending; an empty end means that there is none. */
  list(): (readonly [begin: Uint8Array, end: Uint8Array])[] {
    const own = this.#begins.map((begin, i) => [begin, this.#ends[i] ?? NO_END] as const);
    if (this.#shared.length === 0) return own;
    const all = own.concat(this.#shared.flatMap((ranges) => ranges.list()));
    const union = new KeyRanges([]);
    for (const [begin, end] of all.sort((a, b) => compareBytes(a[0], b[0]))) union.#add(begin, end);
    return union.list();
  }

  /** Whether every key that a request names is in here. */
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    for (let end = this.#endAfter(key); end !== undefined; end = this.#endAfter(end)) {
      if (end === NO_END || rangeEnd.length === 0) return true;
      // etcd: if the range end is not after the key, only the key is checked.
      if (!isOpen(rangeEnd) && compareBytes(rangeEnd, end) <= 0) return true;
    }
    return false;
  }

  /** The end of some interval that holds the key. */
  #endAfter(key: Uint8Array): Uint8Array | undefined {
    const at = this.#lastFrom(key);
    let end = at < 0 ? undefined : this.#ends[at];
    if (end !== undefined && (end === NO_END || compareBytes(key, end) < 0)) return end;
    for (const ranges of this.#shared) {
      end = ranges.#endAfter(key);
      if (end !== undefined) return end;
    }
    return undefined;
  }

  /** `key` is not smaller than that of the interval added before. */
  #add(key: Uint8Array, end: Uint8Array): void {
    const last = this.#ends.length - 1;
    const lastEnd = this.#ends[last];
    if (lastEnd === undefined || (lastEnd !== NO_END && compareBytes(lastEnd, key) < 0)) {
      this.#begins.push(key);
      this.#ends.push(end);
    } else if (lastEnd !== NO_END && (end === NO_END || compareBytes(lastEnd, end) < 0)) {
      this.#ends[last] = end;
    }
  }

  /** The last interval that begins at this key or before it; -1 for none. */
  #lastFrom(key: Uint8Array): number {
    let low = 0;
    let high = this.#begins.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(this.#begins[middle] as Uint8Array, key) <= 0) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

/** Whether a permission can be granted for it. etcd: range_perm_cache.go isValidPermissionRange. */
export function isPermissionRange({ key, rangeEnd }: KeyRange): boolean {
  if (key.length === 0) return false;
  return rangeEnd.length === 0 || isOpen(rangeEnd) || compareBytes(key, rangeEnd) < 0;
}

/** "\0" as an end means that there is none. */
function isOpen(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}

function endOf(key: Uint8Array, rangeEnd: Uint8Array): Uint8Array {
  if (isOpen(rangeEnd)) return NO_END;
  if (rangeEnd.length > 0) return rangeEnd;
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
