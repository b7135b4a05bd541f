// Reads a large range in steps: selects and filters rows, sorts them using the index, and measures
// the response. The values of a small response are then loaded, and those of a large one are left
// in the store. Despite concurrent writes, the result equals that of `executeRange` at the start,
// or is an error.

import { EtcdError } from '../../lib/base/errors.ts';
import { STORE_READ_BYTES } from '../../lib/base/limits.ts';
import { type RangeRequest, SortTarget } from '../../lib/proto/gen/rpc.ts';
import { hasRevisionFilters } from '../../lib/proto/range-request.ts';
import { noteRowsSize } from '../../lib/proto/row-bytes.ts';
import { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { SelectCursor } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import {
  READ_SLICE_BYTES,
  READ_SLICE_KEYS,
  READ_SLICE_VALUES,
  SORT_SLICE_ROWS,
  STREAMED_BATCH_ROWS,
  STREAMED_SELECT_ROWS,
} from './limits.ts';
import {
  columnOf,
  filterRows,
  giveColumns,
  loadKeys,
  sortSign,
  takeColumns,
  withoutValue,
} from './range.ts';
import {
  beginRangeSelect,
  type RangeNow,
  rowsAt,
  rowsInKeyOrder,
  rowsInOrder,
} from './range-rows.ts';
import type { RangeResult, Rows } from './result.ts';
import { RowSort } from './row-sort.ts';
import { SortValues } from './sort-values.ts';
import { type RowForm, RowMeter, StreamedRows } from './streamed-rows.ts';
import { TopRows } from './top-rows.ts';

/** Memory per selected row. */
const ROW_BYTES = 32;

/**
 * The largest limit served by a partial sort. Each insertion shifts the retained rows, which takes
 * 0.1 us.
 */
const TOP_ROWS_MAX = 1000;

/** etcd: server/etcdserver/api/v3rpc/grpc.go maxSendBytes. Loading stops at this size too. */
const RESPONSE_BYTES_MAX = 0x7fff_ffff;

export class RangeJob {
  /** The oldest revision that it reads. */
  readonly revision: number;
  readonly #store: MvccStore;
  readonly #request: RangeRequest;
  readonly #columns: RevisionColumns;
  readonly #cursor: SelectCursor;
  readonly #kvs: Uint8Array[] = [];
  readonly #now: RangeNow;
  readonly #form: RowForm;
  readonly #meter: RowMeter;
  #phase: 'select' | 'values' | 'sort' | 'measure' | 'load' = 'select';
  /** Rows in the columns that were measured; only for a range in key order. */
  #measuredRows = 0;
  /** Rows that were dropped from the columns, because they will be selected again. */
  #droppedRows = 0;
  /** The streamed rows of the result use the columns. */
  #isLent = false;
  /** Number of rows that passed the filters. */
  #filteredRows = 0;
  #sort: RowSort | TopRows | undefined = undefined;
  #values: SortValues | undefined = undefined;
  /** The rows of one step, in response order. */
  #piece: RevisionColumns | undefined = undefined;
  #loadedBytes = 0;
  /** A larger response is streamed. It only falls, since rows may have been dropped. */
  #loadedBytesMax: number;

  /** `now` overrides the store's current revision. Throws compacted or futureRev. */
  constructor(store: MvccStore, request: RangeRequest, now?: RangeNow) {
    this.#store = store;
    this.#request = request;
    this.#columns = takeColumns();
    this.#cursor = beginRangeSelect(store, request, this.#columns, { now });
    this.#now = now ?? { revision: this.#columns.storeRevision };
    this.revision = this.#columns.readRevision;
    this.#loadedBytesMax = store.streamedBytesMin;
    const keyForm = request.sortTarget === SortTarget.value ? 'withoutValue' : 'key';
    this.#form = request.keysOnly ? keyForm : 'whole';
    this.#meter = new RowMeter(store, this.#form);
  }

  /** The response size so far. */
  get sizeBytes(): number {
    return this.#meter.sizeBytes;
  }

  /**
   * Memory held by this read: selected rows, values loaded for sorting, and the response so far.
   */
  get heldBytes(): number {
    const rowBytes = ROW_BYTES * this.#columns.count;
    return this.#loadedBytes + (this.#values?.heldBytes ?? 0) + rowBytes;
  }

  /**
   * Returns the result once complete, streamed if it exceeds `spareBytes`. Throws compacted or
   * responseTooLarge, which ends the job.
   */
  step(spareBytes: number = Infinity): RangeResult | undefined {
    this.#loadedBytesMax = Math.min(this.#loadedBytesMax, Math.max(0, spareBytes));
    switch (this.#phase) {
      case 'select':
        return this.#select();
      case 'values':
        if (this.#values?.step()) this.#phase = 'sort';
        return undefined;
      case 'sort':
        if (this.#sort === undefined || this.#sort.step(this.#values?.stepRows ?? SORT_SLICE_ROWS))
          this.#phase = 'measure';
        return undefined;
      case 'measure':
        return this.#measureSorted();
      case 'load':
        return this.#load();
    }
  }

  /** Releases the job's resources. */
  close(): void {
    if (!this.#isLent) giveColumns(this.#columns);
    // A transaction keeps the jobs of its finished ranges.
    this.#values = undefined;
    this.#sort = undefined;
  }

  get #isStreamed(): boolean {
    return this.#meter.sizeBytes > this.#loadedBytesMax;
  }

  /** How many of the rows in the columns belong to the response. */
  get #wantedRows(): number {
    const { limit } = this.#request;
    const { count } = this.#columns;
    return limit > 0 ? Math.max(0, Math.min(count, limit - this.#droppedRows)) : count;
  }

  #select(): RangeResult | undefined {
    const isInKeyOrder = sortSign(this.#request) === 0;
    const isMeasuring = isInKeyOrder && this.#measuredRows < this.#wantedRows;
    if (!isMeasuring) this.#cursor.step(READ_SLICE_KEYS);
    this.#filter();
    if (isInKeyOrder && !this.#measureSelected()) return undefined;
    if (!this.#cursor.done) return undefined;
    if (isInKeyOrder) return this.#endMeasuring();
    this.#phase = this.#planSort();
    return undefined;
  }

  /** A single key is selected before the first step. */
  #filter(): void {
    if (!hasRevisionFilters(this.#request)) return;
    filterRows(this.#request, this.#columns, this.#filteredRows);
    this.#filteredRows = this.#columns.count;
  }

  /** True when all rows selected so far are measured. */
  #measureSelected(): boolean {
    this.#measuredRows = this.#measure(this.#columns, this.#measuredRows, this.#wantedRows);
    if (this.#measuredRows < this.#wantedRows) return false;
    if (!this.#isStreamed) return true;
    this.#droppedRows += this.#columns.count;
    this.#cursor.dropRows();
    this.#measuredRows = 0;
    this.#filteredRows = 0;
    return true;
  }

  #measureSorted(): RangeResult | undefined {
    const from = this.#meter.count;
    const to = Math.min(this.#wantedRows, from + STREAMED_BATCH_ROWS);
    this.#measure(this.#gather(from, to), 0, to - from);
    return this.#meter.count < this.#wantedRows ? undefined : this.#endMeasuring();
  }

  #measure(columns: RevisionColumns, from: number, to: number): number {
    columns.isReadOnce = this.#isStreamed;
    const next = this.#meter.add(columns, from, to);
    checkResponseSize(this.#meter.sizeBytes);
    return next;
  }

  #endMeasuring(): RangeResult | undefined {
    if (this.#isStreamed) return this.#resultOf(this.#streamedRows());
    this.#phase = 'load';
    // A short range takes one step, so that it never waits behind long ones.
    return this.#meter.count <= READ_SLICE_VALUES ? this.#load() : undefined;
  }

  #streamedRows(): StreamedRows {
    const store = this.#store;
    const { count: length, sizeBytes } = this.#meter;
    const plan = { store, count: length, form: this.#form };
    this.#isLent = sortSign(this.#request) !== 0;
    const batches = this.#isLent
      ? rowsInOrder(plan, this.#columns, this.#sort?.order)
      : rowsInKeyOrder(plan, this.#request, this.#now);
    const heldBytes = ROW_BYTES * this.#columns.count;
    return new StreamedRows(
      store,
      { length, sizeBytes, revision: this.revision, heldBytes },
      batches,
    );
  }

  #resultOf(kvs: Rows): RangeResult {
    const { count, total, storeRevision } = this.#columns;
    const more = kvs.length < this.#droppedRows + count;
    return { kind: 'range', kvs, more, count: total, revision: storeRevision };
  }

  /** Sorting by key needs no sort: the index has the reverse order. */
  #planSort(): 'values' | 'sort' | 'measure' {
    const { sortTarget } = this.#request;
    const sign = sortSign(this.#request);
    if (sortTarget === SortTarget.key || this.#columns.count === 0) return 'measure';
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
    const kvs = this.#kvs;
    const { count, sizeBytes } = this.#meter;
    const from = kvs.length;
    const fitting = Math.ceil((READ_SLICE_BYTES * count) / Math.max(1, sizeBytes));
    const rowsMax = this.#form === 'key' ? STREAMED_SELECT_ROWS : READ_SLICE_VALUES;
    const to = Math.min(count, from + Math.min(fitting, rowsMax));
    if (this.#values !== undefined) this.#takeValues(this.#values, from, to);
    else if (sortSign(this.#request) === 0) this.#loadFrom(this.#columns, from, to);
    else this.#loadFrom(this.#gather(from, to), 0, to - from);
    for (let i = from; i < kvs.length; i++) this.#loadedBytes += (kvs[i] as Uint8Array).length;
    if (kvs.length < count) return undefined;
    noteRowsSize(kvs, sizeBytes);
    return this.#resultOf(kvs);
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

  #gather(from: number, to: number): RevisionColumns {
    this.#piece ??= new RevisionColumns();
    this.#piece.gather(this.#columns, this.#rows(from, to));
    return this.#piece;
  }

  #loadFrom(columns: RevisionColumns, from: number, to: number): void {
    if (this.#request.keysOnly) loadKeys(this.#store, columns, from, to, this.#kvs);
    else this.#store.loadSome(columns, from, to, this.#kvs);
  }

  #rows(from: number, to: number): Uint32Array {
    return rowsAt(this.#columns, this.#sort?.order, from, to);
  }
}

/**
 * Throws if a response is too large for gRPC. grpc-go reports the full size; this reports the size
 * so far.
 */
export function checkResponseSize(sizeBytes: number): void {
  if (sizeBytes <= RESPONSE_BYTES_MAX) return;
  throw new EtcdError('responseTooLarge', { detail: `(${sizeBytes} vs. ${RESPONSE_BYTES_MAX})` });
}
