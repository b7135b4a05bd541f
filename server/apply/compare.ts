// Evaluates transaction comparisons over every key in their range. Most need only the index; value
// and lease comparisons read the records. etcd: server/etcdserver/txn/txn.go applyCompare.

import { compareBytes } from '../../lib/base/bytes.ts';
import { decodeKeyValue } from '../../lib/proto/gen/kv.ts';
import { type Compare, CompareResult, CompareTarget } from '../../lib/proto/gen/rpc.ts';
import { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { SelectCursor } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { READ_SLICE_KEYS, READ_SLICE_VALUES } from './limits.ts';

let columns = new RevisionColumns();

/** Larger columns are discarded, so that one huge comparison does not retain its memory. */
const COMPARE_ROWS_KEPT = 4096;

/**
 * Whether the comparison holds for every key in its range. An empty range compares as a missing
 * key.
 */
export function holds(store: MvccStore, compare: Compare): boolean {
  if (columns.main.length > COMPARE_ROWS_KEPT) columns = new RevisionColumns();
  const options = { revision: 0, limit: 0, countOnly: false, withTotal: false };
  store.select(compare.key, compare.rangeEnd, options, columns);
  return columns.count === 0 ? holdsForNothing(compare) : holdsForRows(store, compare, columns);
}

/** Evaluates a comparison over a large range in steps, at a fixed revision. */
export class CompareJob {
  readonly #store: MvccStore;
  readonly #compare: Compare;
  readonly #columns: RevisionColumns = new RevisionColumns();
  readonly #cursor: SelectCursor;
  #hasKeys = false;

  /** Throws compacted. */
  constructor(store: MvccStore, compare: Compare, revision: number) {
    this.#store = store;
    this.#compare = compare;
    const options = { revision, limit: 0, countOnly: false, withTotal: false, isResumed: true };
    this.#cursor = store.beginSelect(compare.key, compare.rangeEnd, options, this.#columns);
  }

  /** Whether it holds, once that is known. Throws compacted. */
  step(): boolean | undefined {
    const found = this.#columns;
    const isDone = this.#cursor.step(
      readsRecords(this.#compare.target) ? READ_SLICE_VALUES : READ_SLICE_KEYS,
    );
    this.#hasKeys ||= found.count > 0;
    if (!holdsForRows(this.#store, this.#compare, found)) return false;
    found.reset();
    if (!isDone) return undefined;
    return this.#hasKeys || holdsForNothing(this.#compare);
  }
}

/**
 * etcd: a value comparison fails for a missing key, because the wire format cannot express a
 * missing value.
 */
function holdsForNothing(compare: Compare): boolean {
  return compare.target !== CompareTarget.value && accepts(compare.result, orderOfNothing(compare));
}

/** Whether the target is missing from the index and must be read from the record. */
export function readsRecords(target: number): boolean {
  return target === CompareTarget.value || target === CompareTarget.lease;
}

function holdsForRows(store: MvccStore, compare: Compare, rows: RevisionColumns): boolean {
  if (readsRecords(compare.target)) {
    for (let next = 0; next < rows.count;) {
      const kvs: Uint8Array[] = [];
      next = store.loadSome(rows, next, rows.count, kvs);
      if (!kvs.every((kv) => accepts(compare.result, orderOfStored(compare, kv)))) return false;
    }
    return true;
  }
  for (let i = 0; i < rows.count; i++) {
    if (!accepts(compare.result, orderOfRow(compare, rows, i))) return false;
  }
  return true;
}

function orderOfRow(compare: Compare, rows: RevisionColumns, row: number): number {
  switch (compare.target) {
    case CompareTarget.version:
      return (rows.version[row] as number) - compare.version;
    case CompareTarget.create:
      return (rows.create[row] as number) - compare.createRevision;
    case CompareTarget.mod:
      return (rows.main[row] as number) - compare.modRevision;
    default:
      // etcd: a target it does not know compares as equal.
      return 0;
  }
}

function orderOfNothing(compare: Compare): number {
  switch (compare.target) {
    case CompareTarget.version:
      return -compare.version;
    case CompareTarget.create:
      return -compare.createRevision;
    case CompareTarget.mod:
      return -compare.modRevision;
    case CompareTarget.lease:
      return orderOfIds(0n, compare.lease);
    default:
      return 0;
  }
}

function orderOfStored(compare: Compare, stored: Uint8Array): number {
  const kv = decodeKeyValue(stored);
  return compare.target === CompareTarget.value
    ? compareBytes(kv.value, compare.value)
    : orderOfIds(kv.lease, compare.lease);
}

function orderOfIds(a: bigint, b: bigint): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

function accepts(result: number, order: number): boolean {
  switch (result) {
    case CompareResult.equal:
      return order === 0;
    case CompareResult.notEqual:
      return order !== 0;
    case CompareResult.greater:
      return order > 0;
    case CompareResult.less:
      return order < 0;
    default:
      // etcd: a result it does not know accepts everything.
      return true;
  }
}
