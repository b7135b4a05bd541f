// Reads a large range in steps: selects and filters rows, sorts them using the index, then loads
// the values to return. Only a sort by value reads all values first. Despite concurrent writes, the
// result equals that of `executeRange` at the start, or is an error.

import { EtcdError } from '../../lib/base/errors.ts';
import { STORE_READ_BYTES } from '../../lib/base/limits.ts';
import { type RangeRequest, SortTarget } from '../../lib/proto/gen/rpc.ts';
import { hasRevisionFilters } from '../../lib/proto/range-request.ts';
import { noteRowsSize } from '../../lib/proto/row-bytes.ts';
import { sizeUint32 } from '../../lib/proto/writer.ts';
import { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { SelectCursor } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { valuesAtOnce } from './command-rows.ts';
import {
  READ_SLICE_BYTES,
  READ_SLICE_KEYS,
  READ_SLICE_VALUES,
  RESPONSE_BYTES_MAX,
  ROW_BYTES,
  SORT_SLICE_ROWS,
  TOP_ROWS_MAX,
} from './limits.ts';
import {
  assembleRange,
  columnOf,
  filterRows,
  giveColumns,
  loadKeys,
  selectOptions,
  sortSign,
  takeColumns,
  withoutValue,
} from './range.ts';
import type { RangeResult } from './result.ts';
import { RowSort } from './row-sort.ts';
import { SortValues } from './sort-values.ts';
import { TopRows } from './top-rows.ts';

/**
 * The revision of the store when the range was asked for; within a transaction, also how many of
 * its changes it sees.
 */
export type RangeNow =
  | { readonly revision: number; readonly changes?: undefined }
  | { readonly revision: number; readonly changes: number; readonly total: number };

export class RangeJob {
  readonly #store: MvccStore;
  readonly #request: RangeRequest;
  readonly #columns: RevisionColumns;
  readonly #cursor: SelectCursor;
  readonly #kvs: Uint8Array[] = [];
  #phase: 'select' | 'values' | 'sort' | 'load' = 'select';
  /** Number of rows that passed the filters. */
  #filteredRows = 0;
  #sort: RowSort | TopRows | undefined = undefined;
  #values: SortValues | undefined = undefined;
  /** The rows of one step, in response order. */
  #piece: RevisionColumns | undefined = undefined;
  #sizeBytes = 0;
  /** Values of the next step; fewer where they are large. */
  #stepValues: number = READ_SLICE_VALUES;

  /** `now` overrides the store's current revision. Throws compacted or futureRev. */
  constructor(store: MvccStore, request: RangeRequest, now?: RangeNow) {
    this.#store = store;
    this.#request = request;
    this.#columns = takeColumns();
    const options = selectOptions(request, true);
    const isOfNow = options.revision <= 0;
    if (now !== undefined && isOfNow) options.revision = now.revision;
    this.#cursor = store.beginSelect(request.key, request.rangeEnd, options, this.#columns);
    if (now === undefined) return;
    this.#columns.storeRevision = now.revision;
    if (isOfNow && now.changes !== undefined) this.#cursor.startWithin(now.changes, now.total);
  }

  /** The response size so far. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /**
   * Memory held by this read: selected rows, values loaded for sorting, and the response so far.
   */
  get heldBytes(): number {
    return this.#sizeBytes + (this.#values?.heldBytes ?? 0) + ROW_BYTES * this.#columns.count;
  }

  /** Returns the result once complete. Throws compacted or responseTooLarge, which ends the job. */
  step(): RangeResult | undefined {
    switch (this.#phase) {
      case 'select':
        return this.#select();
      case 'values':
        if (this.#values?.step()) this.#phase = 'sort';
        return undefined;
      case 'sort':
        if (this.#sort === undefined || this.#sort.step(this.#values?.stepRows ?? SORT_SLICE_ROWS))
          this.#phase = 'load';
        return undefined;
      case 'load':
        return this.#load();
    }
  }

  /** Starts with a single value to learn their size, so that the read does not delay others. */
  beginSmall(): void {
    this.#stepValues = 1;
  }

  /** Releases the job's resources. */
  close(): void {
    giveColumns(this.#columns);
    // A transaction keeps the jobs of its finished ranges.
    this.#values = undefined;
    this.#sort = undefined;
  }

  #select(): RangeResult | undefined {
    const request = this.#request;
    const columns = this.#columns;
    const isFound = this.#cursor.step(READ_SLICE_KEYS);
    if (hasRevisionFilters(request)) {
      filterRows(request, columns, this.#filteredRows);
      this.#filteredRows = columns.count;
    }
    if (!isFound) return undefined;
    const rowsAtOnce =
      request.sortTarget === SortTarget.value
        ? 1
        : Math.min(this.#stepValues, valuesAtOnce(this.#store));
    if (request.countOnly || columns.count <= rowsAtOnce) {
      const result = assembleRange(this.#store, request, columns);
      this.#measure(result.kvs, 0);
      return result;
    }
    this.#phase = this.#planSort();
    return undefined;
  }

  /** Sorting by key needs no sort: the index has that order, or its reverse. */
  #planSort(): 'values' | 'sort' | 'load' {
    const { sortTarget } = this.#request;
    const sign = sortSign(this.#request);
    if (sign === 0 || sortTarget === SortTarget.key) return 'load';
    if (sortTarget !== SortTarget.value) {
      this.#sort = this.#createSort(columnOf(this.#columns, sortTarget), sign);
      return 'sort';
    }
    this.#values = new SortValues(this.#store, this.#columns);
    this.#sort = this.#createSort(this.#values.prefixes, sign, this.#values);
    return 'values';
  }

  /** The first few rows are found without sorting the others. */
  #createSort(numbers: Float64Array, sign: number, values?: SortValues): RowSort | TopRows {
    const { count } = this.#columns;
    const { limit } = this.#request;
    return limit > 0 && limit <= TOP_ROWS_MAX
      ? new TopRows({ numbers, sign, values }, count, limit)
      : new RowSort(numbers, count, sign, values);
  }

  #load(): RangeResult | undefined {
    const { limit } = this.#request;
    const { count, total, storeRevision } = this.#columns;
    const kvs = this.#kvs;
    const more = limit > 0 && count > limit;
    const wanted = more ? limit : count;
    const from = kvs.length;
    const to = Math.min(wanted, from + this.#stepValues);
    if (this.#values === undefined) this.#loadRows(from, to);
    else this.#takeValues(this.#values, from, to);
    const beforeBytes = this.#sizeBytes;
    this.#measure(kvs, from);
    const fitting = Math.ceil(
      (READ_SLICE_BYTES * (kvs.length - from)) / (this.#sizeBytes - beforeBytes),
    );
    this.#stepValues = Math.min(fitting, READ_SLICE_VALUES);
    if (kvs.length < wanted) return undefined;
    noteRowsSize(kvs, this.#sizeBytes);
    return { kind: 'range', kvs, more, count: total, revision: storeRevision };
  }

  #takeValues(values: SortValues, from: number, to: number): void {
    let sizeBytes = 0;
    for (const row of this.#rows(from, to)) {
      const kv = values.storedAt(row);
      this.#kvs.push(this.#request.keysOnly ? withoutValue(kv) : kv);
      sizeBytes += kv.length;
      if (sizeBytes >= STORE_READ_BYTES) return;
    }
  }

  #loadRows(from: number, to: number): void {
    if (this.#sort === undefined && sortSign(this.#request) >= 0) {
      this.#loadFrom(this.#columns, from, to);
      return;
    }
    this.#piece ??= new RevisionColumns();
    this.#piece.gather(this.#columns, this.#rows(from, to));
    this.#loadFrom(this.#piece, 0, to - from);
  }

  #loadFrom(columns: RevisionColumns, from: number, to: number): void {
    if (this.#request.keysOnly) loadKeys(this.#store, columns, from, to, this.#kvs);
    else this.#store.loadSome(columns, from, to, this.#kvs);
  }

  /** The rows at response positions [from, to), sorted or in reverse key order. */
  #rows(from: number, to: number): Uint32Array {
    if (this.#sort !== undefined) return this.#sort.order.subarray(from, to);
    const last = this.#columns.count - 1;
    const rows = new Uint32Array(to - from);
    for (let i = 0; i < rows.length; i++) rows[i] = last - from - i;
    return rows;
  }

  #measure(kvs: readonly Uint8Array[], from: number): void {
    for (let i = from; i < kvs.length; i++) {
      const { length } = kvs[i] as Uint8Array;
      this.#sizeBytes += 1 + sizeUint32(length) + length;
    }
    checkResponseSize(this.#store, this.#sizeBytes);
  }
}

/**
 * Throws if a response is too large to send. grpc-go reports the full size; this reports the size
 * so far.
 */
export function checkResponseSize(store: MvccStore, sizeBytes: number): void {
  const refusal = refusalOfSize(store, sizeBytes);
  if (refusal !== undefined) throw refusal;
}

export function refusalOfSize(
  { responseBytesMax }: MvccStore,
  sizeBytes: number,
): EtcdError | undefined {
  const bytesMax = Math.min(responseBytesMax, RESPONSE_BYTES_MAX);
  if (sizeBytes <= bytesMax) return undefined;
  const advice =
    bytesMax < RESPONSE_BYTES_MAX ? ": read in pages, or raise the member's memory limit" : '';
  return new EtcdError('responseTooLarge', { detail: `(${sizeBytes} vs. ${bytesMax})${advice}` });
}
