// The values of a range that is sorted by value. Values that fit in memory are retained. The others
// are reread when their prefixes tie, and for the response.

import { at } from '../../lib/base/assert.ts';
import { KeyValueReader } from '../mvcc/key-value.ts';
import type { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { READ_SLICE_VALUES, SORT_SLICE_ROWS } from './limits.ts';
import { prefixNumber } from './row-sort.ts';

/** Bytes that a step of a sort by value may compare, at 0.2 ms a megabyte. */
const SORT_SLICE_BYTES = 4 * 1024 * 1024;

/**
 * A sort by value keeps this many times the values that other requests may load at once. It reads
 * the rest again for each comparison that their first bytes do not decide.
 */
const SORTED_LOADS = 4;

const reader = new KeyValueReader();

export class SortValues {
  readonly prefixes: Float64Array;
  heldBytes = 0;
  /** Rows for a step of the sort: fewer where values are long, or are read again. */
  stepRows: number = SORT_SLICE_ROWS;
  readonly #store: MvccStore;
  readonly #columns: RevisionColumns;
  readonly #stored: (Uint8Array | undefined)[] = [];
  readonly #values: (Uint8Array | undefined)[] = [];

  constructor(store: MvccStore, columns: RevisionColumns) {
    this.#store = store;
    this.#columns = columns;
    this.prefixes = new Float64Array(columns.count);
  }

  /** Reads the next rows; true when all were read. Like the other methods, it throws compacted. */
  step(): boolean {
    const from = this.#stored.length;
    const to = Math.min(this.#columns.count, from + READ_SLICE_VALUES);
    const loaded: Uint8Array[] = [];
    this.#store.loadSome(this.#columns, from, to, loaded);
    for (const stored of loaded) {
      const value = valueIn(stored);
      const isKept = this.heldBytes < SORTED_LOADS * this.#store.loadedBytesMax;
      this.prefixes[this.#stored.length] = prefixNumber(value);
      this.#stored.push(isKept ? stored : undefined);
      this.#values.push(isKept ? value : undefined);
      if (isKept) this.heldBytes += stored.length;
      this.stepRows = Math.min(
        this.stepRows,
        isKept ? Math.ceil(SORT_SLICE_BYTES / value.length) : 1,
      );
    }
    return this.#stored.length === this.#columns.count;
  }

  /** The value of a row. */
  at(row: number): Uint8Array {
    return this.#values[row] ?? valueIn(this.storedAt(row));
  }

  /** Its encoded KeyValue. */
  storedAt(row: number): Uint8Array {
    const kept = this.#stored[row];
    if (kept !== undefined) return kept;
    const loaded: Uint8Array[] = [];
    this.#store.load(this.#columns, row, row + 1, loaded);
    return at(loaded, 0);
  }
}

function valueIn(stored: Uint8Array): Uint8Array {
  reader.read(stored);
  return reader.value();
}
