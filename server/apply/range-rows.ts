// The second pass over a large range, which loads its rows while they are sent. A range in key
// order is selected again, so it holds no memory in between. A sorted range keeps its order.

import type { RangeRequest } from '../../lib/proto/gen/rpc.ts';
import { hasRevisionFilters } from '../../lib/proto/range-request.ts';
import { RevisionColumns } from '../mvcc/revision-columns.ts';
import { SelectCursor } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { STREAMED_SELECT_ROWS } from './limits.ts';
import { filterRows, selectOptions } from './range.ts';
import { loadBatches, type RowBatches, type RowForm } from './streamed-rows.ts';

/**
 * The revision of the store when the range was asked for; within a transaction, also how many of
 * its changes it sees.
 */
export type RangeNow =
  | { readonly revision: number; readonly changes?: undefined }
  | { readonly revision: number; readonly changes: number; readonly total: number };

interface RowPlan {
  readonly store: MvccStore;
  /** The rows that the first pass has measured. */
  readonly count: number;
  readonly form: RowForm;
}

/** `now` overrides the store's current revision. Throws compacted or futureRev. */
export function beginRangeSelect(
  store: MvccStore,
  request: RangeRequest,
  columns: RevisionColumns,
  {
    now,
    isRepeated = false,
  }: { readonly now: RangeNow | undefined; readonly isRepeated?: boolean },
): SelectCursor {
  const options = selectOptions(request, !isRepeated);
  options.isResumed = now !== undefined;
  const isOfNow = options.revision <= 0;
  if (now !== undefined && isOfNow) options.revision = now.revision;
  if (!isRepeated) store.stats.ranges++;
  const cursor = new SelectCursor(store, columns);
  cursor.start(request.key, request.rangeEnd, options, columns);
  if (now === undefined) return cursor;
  columns.storeRevision = now.revision;
  if (isOfNow && now.changes !== undefined) cursor.startWithin(now.changes, now.total);
  return cursor;
}

export function rowsInKeyOrder(
  { store, count, form }: RowPlan,
  request: RangeRequest,
  now: RangeNow,
): () => RowBatches {
  return function* () {
    const columns = new RevisionColumns();
    const cursor = beginRangeSelect(store, request, columns, { now, isRepeated: true });
    columns.isReadOnce = count > STREAMED_SELECT_ROWS;
    for (let left = count, isDone = false; left > 0 && !isDone; cursor.dropRows()) {
      isDone = cursor.step(STREAMED_SELECT_ROWS);
      if (hasRevisionFilters(request)) filterRows(request, columns, 0);
      const wanted = Math.min(left, columns.count);
      left -= wanted;
      if (wanted === 0) yield [];
      else yield* loadBatches(store, columns, wanted, form);
    }
  };
}

/** Without `order`, the rows are in reverse key order. */
export function rowsInOrder(
  { store, count, form }: RowPlan,
  columns: RevisionColumns,
  order: Uint32Array | undefined,
): () => RowBatches {
  return function* () {
    const piece = new RevisionColumns();
    for (let from = 0; from < count; from += STREAMED_SELECT_ROWS) {
      const to = Math.min(count, from + STREAMED_SELECT_ROWS);
      piece.gather(columns, rowsAt(columns, order, from, to));
      piece.isReadOnce = true;
      yield* loadBatches(store, piece, to - from, form);
    }
  };
}

/** The rows at response positions [from, to), sorted or in reverse key order. */
export function rowsAt(
  { count }: RevisionColumns,
  order: Uint32Array | undefined,
  from: number,
  to: number,
): Uint32Array {
  if (order !== undefined) return order.subarray(from, to);
  const rows = new Uint32Array(to - from);
  for (let i = 0; i < rows.length; i++) rows[i] = count - 1 - from - i;
  return rows;
}
