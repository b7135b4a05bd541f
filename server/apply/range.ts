// Executes a RangeRequest: limit, filters, sorting, keys only and counts. Filters and most sorts
// use only the index, so values are read only for returned rows. etcd:
// server/etcdserver/txn/range.go.

import { compareBytes, EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { decodeKeyValue } from '../../lib/proto/gen/kv.ts';
import { type RangeRequest, SortOrder, SortTarget } from '../../lib/proto/gen/rpc.ts';
import { encodeKeyValueParts } from '../../lib/proto/hot.ts';
import { hasRevisionFilters, isIndexOrder } from '../../lib/proto/range-request.ts';
import { encodeKeyRow, keyRowSize } from '../mvcc/key-rows.ts';
import { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { SelectOptions } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { READ_SLICE_VALUES } from './limits.ts';
import type { LoadedRange } from './result.ts';

/** Maximum size of a chunk of a streamed range, regardless of the estimate. */
export const CHUNK_BYTES_MAX: number = 4 * 1024 * 1024;

/** Column sets pooled for reuse. Each pending list holds one. */
const SPARE_COLUMNS_MAX = 32;

/** Larger columns are discarded, so that one huge range does not retain its memory. */
const SPARE_ROWS_MAX = 4096;

/** The index query for a range, before filtering. */
export function selectOptions(request: RangeRequest, withTotal: boolean): SelectOptions {
  return {
    revision: request.revision,
    limit: selectLimit(request),
    countOnly: request.countOnly,
    withTotal,
    isResumed: false,
  };
}

/**
 * Reads a range synchronously. `isWhole` is false for a stream's chunk, which has no total, does
 * not cache its values and may end before its limit. Throws EtcdError (compacted, futureRev).
 */
export function executeRange(
  store: MvccStore,
  request: RangeRequest,
  isWhole: boolean = true,
): LoadedRange {
  const columns = takeColumns();
  store.select(request.key, request.rangeEnd, selectOptions(request, isWhole), columns);
  columns.isReadOnce = !isWhole;
  if (hasRevisionFilters(request)) filterRows(request, columns, 0);
  const result = assembleRange(store, request, columns);
  giveColumns(columns);
  return result;
}

/** Sorts and loads rows that were selected with `selectOptions` and filtered. */
export function assembleRange(
  store: MvccStore,
  request: RangeRequest,
  columns: RevisionColumns,
): LoadedRange {
  const values = sortRows(store, request, columns);
  const count = request.limit > 0 ? Math.min(request.limit, columns.count) : columns.count;
  const kvs = loadRows(store, request, columns, { count, values });
  return {
    kind: 'range',
    kvs,
    more: kvs.length < columns.count,
    count: columns.total,
    revision: columns.storeRevision,
  };
}

/** One extra row shows whether there are more. Custom orders and filters need all rows. */
function selectLimit(request: RangeRequest): number {
  if (request.limit <= 0 || !isIndexOrder(request) || hasRevisionFilters(request)) return 0;
  return request.limit + 1;
}

/** Applies the request's revision filters to the rows starting at `from`. */
export function filterRows(request: RangeRequest, columns: RevisionColumns, from: number): void {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  let kept = from;
  for (let i = from; i < columns.count; i++) {
    const mod = columns.main[i] as number;
    const create = columns.create[i] as number;
    if (maxModRevision !== 0 && mod > maxModRevision) continue;
    if (minModRevision !== 0 && mod < minModRevision) continue;
    if (maxCreateRevision !== 0 && create > maxCreateRevision) continue;
    if (minCreateRevision !== 0 && create < minCreateRevision) continue;
    columns.move(i, kept);
    kept++;
  }
  columns.count = kept;
}

/** 1 for rows in ascending order of the target, -1 for descending, 0 for the order of the index. */
export function sortSign(request: RangeRequest): number {
  const { sortOrder, sortTarget } = request;
  if (sortOrder === SortOrder.descend) return -1;
  // etcd: without an order, any target but the key is sorted ascending.
  return sortTarget === SortTarget.key ? 0 : 1;
}

/** Sorts the rows. A sort by value reads all values and returns them in order. */
function sortRows(
  store: MvccStore,
  request: RangeRequest,
  columns: RevisionColumns,
): Uint8Array[] | undefined {
  const { sortTarget } = request;
  const sign = sortSign(request);
  if (sign === 0) return undefined;
  if (columns.count <= 1 && sortTarget !== SortTarget.value) return undefined;
  const rows = Array.from({ length: columns.count }, (_, i) => i);
  if (sortTarget === SortTarget.value) return sortByValue(store, columns, rows, sign);
  if (sortTarget === SortTarget.key) rows.reverse();
  else sortByNumber(columnOf(columns, sortTarget), rows, sign);
  columns.pick(rows);
  return undefined;
}

/** The numbers that rows are sorted by where the target is neither key nor value. */
export function columnOf(columns: RevisionColumns, sortTarget: number): Float64Array {
  if (sortTarget === SortTarget.version) return columns.version;
  return sortTarget === SortTarget.create ? columns.create : columns.main;
}

function sortByNumber(column: Float64Array, rows: number[], sign: number): void {
  rows.sort((a, b) => sign * ((column[a] as number) - (column[b] as number)));
}

function sortByValue(
  store: MvccStore,
  columns: RevisionColumns,
  rows: number[],
  sign: number,
): Uint8Array[] {
  const stored: Uint8Array[] = [];
  store.load(columns, 0, columns.count, stored);
  const values = stored.map((kv) => decodeKeyValue(kv).value);
  const valueAt = (row: number): Uint8Array => values[row] ?? EMPTY_BYTES;
  rows.sort((a, b) => sign * compareBytes(valueAt(a), valueAt(b)));
  columns.pick(rows);
  return rows.map((row) => stored[row] ?? EMPTY_BYTES);
}

function loadRows(
  store: MvccStore,
  request: RangeRequest,
  columns: RevisionColumns,
  rows: { readonly count: number; readonly values: Uint8Array[] | undefined },
): Uint8Array[] {
  const { count, values } = rows;
  if (values !== undefined) {
    const wanted = values.slice(0, count);
    return request.keysOnly ? wanted.map(withoutValue) : wanted;
  }
  const kvs: Uint8Array[] = [];
  if (request.keysOnly) loadKeys(store, columns, 0, count, kvs);
  else if (columns.isReadOnce) loadChunk(store, columns, count, kvs);
  else store.load(columns, 0, count, kvs);
  return kvs;
}

/**
 * Loads at most `count` rows. The count was estimated from earlier values, and later ones may be
 * larger.
 */
function loadChunk(
  store: MvccStore,
  columns: RevisionColumns,
  count: number,
  kvs: Uint8Array[],
): void {
  for (let sizeBytes = 0; kvs.length < count && sizeBytes < CHUNK_BYTES_MAX;) {
    const from = kvs.length;
    store.loadSome(columns, from, Math.min(count, from + READ_SLICE_VALUES), kvs);
    for (let i = from; i < kvs.length; i++) sizeBytes += (kvs[i] as Uint8Array).length;
  }
}

/**
 * Appends the KeyValues without values of rows [from, to). etcd: since 3.7 keys alone come from the
 * index, which does not know leases. Throws compacted, as `MvccStore.load` does: the rows may then
 * be gone.
 */
export function loadKeys(
  store: MvccStore,
  columns: RevisionColumns,
  from: number,
  to: number,
  into: Uint8Array[],
): void {
  if (!store.isKept(columns.readRevision)) throw new EtcdError('compacted');
  for (let i = from; i < to; i++) into.push(encodeKeyRow(store.index, columns, i));
}

/** The size of what `loadKeys` makes of row `i`. */
export function sizeOfKey(store: MvccStore, columns: RevisionColumns, i: number): number {
  if (!store.isKept(columns.readRevision)) throw new EtcdError('compacted');
  return keyRowSize(store.index, columns, i);
}

/** Strips the value from a stored KeyValue, for a keys-only response. */
export function withoutValue(stored: Uint8Array): Uint8Array {
  const kv = decodeKeyValue(stored);
  return encodeKeyValueParts(
    kv.key,
    kv.createRevision,
    kv.modRevision,
    kv.version,
    EMPTY_BYTES,
    kv.lease,
  );
}

/** A pool, because a range inside a transaction must not overwrite an outer range's columns. */
const spareColumns: RevisionColumns[] = [];

/**
 * Borrows columns from the pool. Allocating their six buffers takes a tenth of the time of a
 * 1,000-key list.
 */
export function takeColumns(): RevisionColumns {
  return spareColumns.pop() ?? new RevisionColumns();
}

/** Returns columns to the pool, which invalidates their rows. */
export function giveColumns(columns: RevisionColumns): void {
  if (spareColumns.length < SPARE_COLUMNS_MAX && columns.main.length <= SPARE_ROWS_MAX) {
    spareColumns.push(columns);
  }
}
