// Executes transactions: evaluates the comparisons at all levels, validates, then runs the chosen
// branches. A transaction cannot fail after validation. etcd: server/etcdserver/txn/txn.go.

import { assert } from '../../lib/base/assert.ts';
import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import type { RangeRequest, RequestOp, TxnRequest } from '../../lib/proto/gen/rpc.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { WriteTxn } from '../mvcc/write-txn.ts';
import { holds } from './compare.ts';
import type { KeyWriter } from './key-writer.ts';
import { executeRange } from './range.ts';
import type { OpResult, RangeResult, TxnResult } from './result.ts';

/** Which branch runs, for a transaction and the ones inside the branch that was chosen. */
export interface Choice {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** One per nested transaction in `ops`, in order. */
  readonly nested: readonly Choice[];
}

/** Placeholder for a range result that is not needed or is filled later. */
export const EMPTY_RANGE: RangeResult = {
  kind: 'range',
  kvs: [],
  more: false,
  count: 0,
  revision: 0,
};

/**
 * Applies a transaction that may write. Throws EtcdError before changing anything. Ranges are
 * skipped if no response is needed. etcd: server/etcdserver/server.go removeNeedlessRangeReqs.
 */
export function applyTxn(
  store: MvccStore,
  writer: KeyWriter,
  request: TxnRequest,
  needsResponse: boolean = true,
): TxnResult {
  const choice = checkedChoice(store, writer, request);
  const txn = store.beginWrite();
  const reader = needsResponse ? store : undefined;
  const responses = withoutEtcdErrors(() => runOps(reader, writer, txn, choice));
  const revision = txn.end();
  return { kind: 'txn', revision, succeeded: choice.succeeded, responses };
}

/** The branches that would run now. Throws EtcdError if the transaction would be refused. */
export function checkedChoice(store: MvccStore, writer: KeyWriter, request: TxnRequest): Choice {
  const choice = choose(store, request);
  checkChoice(store, writer, choice);
  writer.quotaCheck.txn(choice);
  return choice;
}

/** Runs a transaction that only reads. Throws EtcdError. */
export function readTxn(store: MvccStore, request: TxnRequest): TxnResult {
  const choice = choose(store, request);
  const responses: OpResult[] = [];
  for (const op of choice.ops) {
    if (op.requestRange !== undefined) checkRangeRevision(store, op.requestRange);
  }
  for (const op of choice.ops) {
    if (op.requestRange === undefined) responses.push({ kind: 'empty' });
    else responses.push(executeRange(store, op.requestRange));
  }
  return { kind: 'txn', revision: store.revision, succeeded: choice.succeeded, responses };
}

/**
 * After the checks an error would leave half a transaction behind: it is a bug, and the process
 * stops.
 */
export function withoutEtcdErrors<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    assert(!isEtcdError(error), `transaction failed after its checks: ${String(error)}`);
    throw error;
  }
}

// ---- comparisons

function choose(store: MvccStore, request: TxnRequest): Choice {
  const succeeded = request.compare.every((compare) => holds(store, compare));
  const ops = succeeded ? request.success : request.failure;
  const nested: Choice[] = [];
  for (const op of ops) {
    if (op.requestTxn !== undefined) nested.push(choose(store, op.requestTxn));
  }
  return { succeeded, ops, nested };
}

// ---- checks

function checkChoice(store: MvccStore, writer: KeyWriter, choice: Choice): void {
  let nested = 0;
  for (const op of choice.ops) {
    if (op.requestTxn === undefined) checkOp(store, writer, op);
    else {
      checkChoice(store, writer, choice.nested[nested] as Choice);
      nested++;
    }
  }
}

/** Validates an operation other than a nested transaction. */
export function checkOp(store: MvccStore, writer: KeyWriter, op: RequestOp): void {
  if (op.requestRange !== undefined) checkRangeRevision(store, op.requestRange);
  else if (op.requestPut !== undefined) writer.checkPut(op.requestPut);
}

/** Throws unless the range can be read where `now` is the current revision. */
export function checkRangeRevision(
  store: MvccStore,
  request: RangeRequest,
  now: number = store.revision,
): void {
  if (request.revision === 0) return;
  if (request.revision > now) throw new EtcdError('futureRev');
  if (request.revision < store.compactRevision) throw new EtcdError('compacted');
}

// ---- operations

/** `reader` is the store, or undefined if range results are not needed. */
function runOps(
  reader: MvccStore | undefined,
  writer: KeyWriter,
  txn: WriteTxn,
  choice: Choice,
): OpResult[] {
  const results: OpResult[] = [];
  let nested = 0;
  for (const op of choice.ops) {
    if (op.requestRange !== undefined) {
      results.push(reader === undefined ? EMPTY_RANGE : executeRange(reader, op.requestRange));
    } else if (op.requestTxn !== undefined) {
      const inner = choice.nested[nested] as Choice;
      nested++;
      const responses = runOps(reader, writer, txn, inner);
      results.push({ kind: 'txn', revision: 0, succeeded: inner.succeeded, responses });
    } else {
      results.push(runOp(writer, txn, op));
    }
  }
  return results;
}

/** An operation that writes. */
export function runOp(writer: KeyWriter, txn: WriteTxn, op: RequestOp): OpResult {
  if (op.requestPut !== undefined) return writer.put(txn, op.requestPut);
  if (op.requestDeleteRange !== undefined) return writer.deleteRange(txn, op.requestDeleteRange);
  return { kind: 'empty' };
}
