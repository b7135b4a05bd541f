// Estimates how many keys a command visits. This is cheap because the index counts a range without
// visiting its keys. The estimate decides which commands are applied in steps and which are refused
// before proposal.

import type {
  Compare,
  DeleteRangeRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import { SortTarget } from '../../lib/proto/gen/rpc.ts';
import type { Lessor } from '../lease/lessor.ts';
import { LARGE_VALUE_BYTES } from '../mvcc/limits.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { Command } from './command.ts';
import { readsRecords } from './compare.ts';
import { APPLY_ROWS_MAX, READ_SLICE_VALUES } from './limits.ts';

/** Cost of comparing a key's record, relative to comparing in the index (0.05 us). */
const VALUE_COMPARISON_COST = 20;

/** The cost in rows of loading one value, which may have any size. */
function valueRows(store: MvccStore): number {
  return Math.floor(APPLY_ROWS_MAX / valuesAtOnce(store));
}

/**
 * How many values of unknown size may be loaded at once. More are read in steps that count bytes.
 */
export function valuesAtOnce({ loadedBytesMax }: MvccStore): number {
  return Math.min(READ_SLICE_VALUES, Math.ceil(loadedBytesMax / LARGE_VALUE_BYTES));
}

/** Most transactions touch a few single keys and need no cost estimate. */
export function isPlainTxn(request: TxnRequest, opsMax: number = READ_SLICE_VALUES): boolean {
  const { compare, success, failure } = request;
  if (compare.length + success.length + failure.length > opsMax) return false;
  for (let i = 0; i < compare.length; i++) {
    if ((compare[i] as Compare).rangeEnd.length > 0) return false;
  }
  return arePlain(success) && arePlain(failure);
}

function arePlain(ops: readonly RequestOp[]): boolean {
  for (let i = 0; i < ops.length; i++) {
    const op = ops[i] as RequestOp;
    if (op.requestPut !== undefined) continue;
    const range = op.requestRange ?? op.requestDeleteRange;
    if (range === undefined || range.rangeEnd.length > 0) return false;
  }
  return true;
}

/** Counts the keys that are deleted, compared or, if a response is needed, read. */
export function commandRows(
  store: MvccStore,
  lessor: Lessor,
  command: Command,
  needsResponse: boolean,
): number {
  switch (command.kind) {
    case 'txn':
      return txnRows(store, command.request, needsResponse);
    case 'deleteRange':
      return deletionCost(store, command.request);
    case 'leaseRevoke':
      return lessor.attachedTo(command.request.id);
    default:
      return 1;
  }
}

/**
 * The cost of a transaction's range comparisons, including nested ones. They block all other
 * commands.
 */
export function comparisonCost(store: MvccStore, request: TxnRequest): number {
  const { compare, success, failure } = request;
  let cost = 0;
  for (let i = 0; i < compare.length; i++) {
    const { key, rangeEnd, target } = compare[i] as Compare;
    if (rangeEnd.length === 0) continue;
    const rows = rangeRows(store, key, rangeEnd);
    cost += readsRecords(target) ? rows * VALUE_COMPARISON_COST : rows;
  }
  return cost + nestedCost(store, success) + nestedCost(store, failure);
}

function nestedCost(store: MvccStore, ops: readonly RequestOp[]): number {
  let cost = 0;
  for (let i = 0; i < ops.length; i++) {
    const { requestTxn } = ops[i] as RequestOp;
    if (requestTxn !== undefined) cost += comparisonCost(store, requestTxn);
  }
  return cost;
}

function txnRows(store: MvccStore, request: TxnRequest, needsResponse: boolean): number {
  const { compare, success, failure } = request;
  let rows = compare.length;
  for (let i = 0; i < compare.length; i++) {
    const { key, rangeEnd, target } = compare[i] as Compare;
    rows += rangeRows(store, key, rangeEnd) * (readsRecords(target) ? valueRows(store) : 1);
  }
  return (
    rows + branchRows(store, success, needsResponse) + branchRows(store, failure, needsResponse)
  );
}

function branchRows(store: MvccStore, ops: readonly RequestOp[], needsResponse: boolean): number {
  let rows = ops.length;
  for (let i = 0; i < ops.length; i++) {
    const { requestPut, requestRange, requestDeleteRange, requestTxn } = ops[i] as RequestOp;
    if (requestPut !== undefined) {
      if (requestPut.ignoreValue || requestPut.prevKv) rows += valueRows(store);
    } else if (requestRange !== undefined) {
      if (needsResponse) rows += readCost(store, requestRange, readRows(store, requestRange));
    } else if (requestDeleteRange !== undefined) {
      rows += deletionCost(store, requestDeleteRange);
    } else if (requestTxn !== undefined) {
      rows += txnRows(store, requestTxn, needsResponse);
    }
  }
  return rows;
}

function deletionCost(store: MvccStore, request: DeleteRangeRequest): number {
  const { key, rangeEnd, prevKv } = request;
  return rangeRows(store, key, rangeEnd) * (prevKv ? valueRows(store) : 1);
}

/** The cost of reading `rows` rows, including the values loaded. */
export function readCost(store: MvccStore, request: RangeRequest, rows: number): number {
  const { limit, keysOnly, countOnly, sortTarget } = request;
  if (sortTarget === SortTarget.value) return rows * valueRows(store);
  if (keysOnly || countOnly) return rows;
  return Math.max(rows, valueRows(store) * (limit > 0 ? Math.min(limit, rows) : rows));
}

/** An old revision may have had any number of keys. */
export function readRows(store: MvccStore, request: RangeRequest): number {
  if (request.rangeEnd.length === 0) return 1;
  if (request.revision > 0) return Number.POSITIVE_INFINITY;
  return rangeRows(store, request.key, request.rangeEnd);
}

export function rangeRows(store: MvccStore, key: Uint8Array, rangeEnd: Uint8Array): number {
  if (rangeEnd.length === 0) return 1;
  const end = rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd;
  return store.index.countLive(key, end);
}
