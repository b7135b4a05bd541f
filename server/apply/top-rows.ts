// Finds the first rows in sort order in one pass, without a full sort. The result equals the
// beginning of a RowSort.

import { isRowAfter, type RowKeys } from './row-sort.ts';

export class TopRows {
  readonly #keys: RowKeys;
  readonly #count: number;
  /** The first rows among those seen, in order. */
  readonly #order: Uint32Array;
  #kept = 0;
  #seen = 0;

  /** The first `limit` of `count` rows; see RowSort for the keys. */
  constructor(keys: RowKeys, count: number, limit: number) {
    this.#keys = keys;
    this.#count = count;
    this.#order = new Uint32Array(Math.min(count, limit));
  }

  get order(): Uint32Array {
    return this.#order;
  }

  /** Looks at up to `maxRows` rows; true when all were seen. */
  step(maxRows: number): boolean {
    const end = Math.min(this.#count, this.#seen + maxRows);
    for (; this.#seen < end; this.#seen++) this.#add(this.#seen);
    return this.#seen === this.#count;
  }

  #add(row: number): void {
    const order = this.#order;
    const isFull = this.#kept === order.length;
    if (isFull && isRowAfter(this.#keys, row, order[this.#kept - 1] as number)) return;
    let low = 0;
    let high = this.#kept;
    // Insert after equal rows to keep the sort stable.
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isRowAfter(this.#keys, order[middle] as number, row)) high = middle;
      else low = middle + 1;
    }
    if (low === order.length) return;
    order.copyWithin(low + 1, low, isFull ? this.#kept - 1 : this.#kept);
    order[low] = row;
    if (!isFull) this.#kept++;
  }
}
