// Owns the price of a command: about how many keys applying it visits. The index counts the keys of
// a range without visiting them, so that this costs next to nothing. Decides what is applied in
// steps, and what is refused before it is proposed.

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
import {
  ANSWER_PARTS_AT_ONCE,
  APPLY_ROWS_MAX,
  READ_SLICE_VALUES,
  VALUE_COMPARISON_COST,
} from './limits.ts';

/** What a key counts whose value is loaded: that may be of any size. */
function valueRows(store: MvccStore): number {
  return Math.floor(APPLY_ROWS_MAX / valuesAtOnce(store));
}

/** Values of unknown size that one go may load. More are read in steps that count their bytes. */
export function valuesAtOnce({ answerBytesMax }: MvccStore): number {
  return Math.min(
    READ_SLICE_VALUES,
    Math.ceil(answerBytesMax / ANSWER_PARTS_AT_ONCE / LARGE_VALUE_BYTES),
  );
}

/** Most transactions name a few single keys: they cost nothing that is worth counting. */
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

/** Keys that are deleted, compared or, where there is an answer, read. */
export function commandRows(
  store: MvccStore,
  lessor: Lessor,
  command: Command,
  isAnswered: boolean,
): number {
  switch (command.kind) {
    case 'txn':
      return txnRows(store, command.request, isAnswered);
    case 'deleteRange':
      return deletionCost(store, command.request);
    case 'leaseRevoke':
      return lessor.attachedTo(command.request.id);
    default:
      return 1;
  }
}

/**
 * What the comparisons of ranges cost, on all levels of a transaction: while they are made nothing
 * else can be applied.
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

function txnRows(store: MvccStore, request: TxnRequest, isAnswered: boolean): number {
  const { compare, success, failure } = request;
  let rows = compare.length;
  for (let i = 0; i < compare.length; i++) {
    const { key, rangeEnd, target } = compare[i] as Compare;
    rows += rangeRows(store, key, rangeEnd) * (readsRecords(target) ? valueRows(store) : 1);
  }
  return rows + branchRows(store, success, isAnswered) + branchRows(store, failure, isAnswered);
}

function branchRows(store: MvccStore, ops: readonly RequestOp[], isAnswered: boolean): number {
  let rows = ops.length;
  for (let i = 0; i < ops.length; i++) {
    const { requestPut, requestRange, requestDeleteRange, requestTxn } = ops[i] as RequestOp;
    if (requestPut !== undefined) {
      if (requestPut.ignoreValue || requestPut.prevKv) rows += valueRows(store);
    } else if (requestRange !== undefined) {
      if (isAnswered) rows += readCost(store, requestRange, readRows(store, requestRange));
    } else if (requestDeleteRange !== undefined) {
      rows += deletionCost(store, requestDeleteRange);
    } else if (requestTxn !== undefined) {
      rows += txnRows(store, requestTxn, isAnswered);
    }
  }
  return rows;
}

function deletionCost(store: MvccStore, request: DeleteRangeRequest): number {
  const { key, rangeEnd, prevKv } = request;
  return rangeRows(store, key, rangeEnd) * (prevKv ? valueRows(store) : 1);
}

/** What reading a range of so many rows counts, with the values that it loads. */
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
