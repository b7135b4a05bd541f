// Applies a large transaction in steps, in the same order as txn.ts: all comparisons, checks, then
// operations. Large ranges in the response are deferred to a ResponseJob.

import {
  createRangeRequest,
  type DeleteRangeRequest,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import { ALL_CHANGES } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { WriteTxn } from '../mvcc/write-txn.ts';
import type { Applied, Steps } from './apply-job.ts';
import { rangeRows, readCost, readRows, valuesAtOnce } from './command-rows.ts';
import { CompareJob, holds } from './compare.ts';
import type { KeyWriter } from './key-writer.ts';
import { APPLY_ROWS_MAX, DELETE_SLICE_KEYS, OPS_SLICE } from './limits.ts';
import { executeRange } from './range.ts';
import { type ReadPlace, ResponseJob } from './response-job.ts';
import type { DeleteRangeResult, OpResult, RangeResult, Rows, TxnResult } from './result.ts';
import { type Choice, checkOp, EMPTY_RANGE, runOp, withoutEtcdErrors } from './txn.ts';

/** Throws EtcdError before anything changed. */
export function* applyTxnInSteps(
  store: MvccStore,
  writer: KeyWriter,
  request: TxnRequest,
  needsResponse: boolean,
): Steps<Applied> {
  const choice = yield* chooseInSteps(store, request);
  yield* checkInSteps(store, writer, choice);
  writer.quotaCheck.txn(choice);
  const run = new TxnRun(store, writer, needsResponse);
  return run.end(choice, yield* run.ops(choice));
}

/** Deletes a large range in steps. */
export function* deleteRangeInSteps(
  store: MvccStore,
  writer: KeyWriter,
  request: DeleteRangeRequest,
  needsResponse: boolean,
): Steps<Applied> {
  const run = new TxnRun(store, writer, needsResponse);
  return run.endAlone(yield* run.deleteRange(request));
}

function* chooseInSteps(store: MvccStore, request: TxnRequest): Steps<Choice> {
  let succeeded = true;
  for (let i = 0; succeeded && i < request.compare.length; i++) {
    const compare = request.compare[i] as TxnRequest['compare'][number];
    if (compare.rangeEnd.length === 0) {
      succeeded = holds(store, compare);
      if (i % OPS_SLICE === OPS_SLICE - 1) yield;
      continue;
    }
    const job = new CompareJob(store, compare, store.revision);
    let result = job.step();
    for (; result === undefined; result = job.step()) yield;
    succeeded = result;
    yield;
  }
  const ops = succeeded ? request.success : request.failure;
  const nested: Choice[] = [];
  for (const { requestTxn } of ops) {
    if (requestTxn !== undefined) nested.push(yield* chooseInSteps(store, requestTxn));
  }
  yield;
  return { succeeded, ops, nested };
}

function* checkInSteps(store: MvccStore, writer: KeyWriter, choice: Choice): Steps<void> {
  let nested = 0;
  for (let i = 0; i < choice.ops.length; i++) {
    const op = choice.ops[i] as Choice['ops'][number];
    if (op.requestTxn === undefined) checkOp(store, writer, op);
    else yield* checkInSteps(store, writer, choice.nested[nested++] as Choice);
    if (i % OPS_SLICE === OPS_SLICE - 1) yield;
  }
}

/** A small interval or a nested transaction can be a whole step's work. */
function isStepOfItsOwn(op: Choice['ops'][number]): boolean {
  const interval = op.requestRange ?? op.requestDeleteRange;
  return interval === undefined ? op.requestTxn !== undefined : interval.rangeEnd.length > 0;
}

/** The operations of one transaction, at any level. */
class TxnRun {
  readonly #store: MvccStore;
  readonly #writer: KeyWriter;
  readonly #txn: WriteTxn;
  /** Undefined if no response is needed. */
  readonly #response: ResponseJob | undefined;

  constructor(store: MvccStore, writer: KeyWriter, needsResponse: boolean) {
    this.#store = store;
    this.#writer = writer;
    this.#txn = store.beginWrite();
    this.#response = needsResponse ? new ResponseJob(store) : undefined;
  }

  end({ succeeded }: Choice, responses: readonly OpResult[]): Applied {
    const changes = this.#txn.count;
    const revision = this.#txn.end();
    return this.#applied({ kind: 'txn', revision, succeeded, responses }, changes);
  }

  endAlone(result: DeleteRangeResult): Applied {
    const changes = this.#txn.count;
    this.#txn.end();
    return this.#applied(result, changes);
  }

  *ops(choice: Choice): Steps<OpResult[]> {
    const results: OpResult[] = [];
    let nested = 0;
    for (let i = 0; i < choice.ops.length; i++) {
      const op = choice.ops[i] as Choice['ops'][number];
      if (op.requestTxn !== undefined) {
        const inner = choice.nested[nested++] as Choice;
        const responses = yield* this.ops(inner);
        results.push({ kind: 'txn', revision: 0, succeeded: inner.succeeded, responses });
      } else if (op.requestRange !== undefined) {
        this.#range(op.requestRange, results);
      } else if (op.requestDeleteRange !== undefined) {
        results.push(yield* this.deleteRange(op.requestDeleteRange));
      } else {
        results.push(this.#put(op));
      }
      if (this.#response !== undefined) results[i] = this.#response.keep(results[i] as OpResult);
      if (i % OPS_SLICE === OPS_SLICE - 1 || isStepOfItsOwn(op)) yield;
      // A put that keeps its value stages a copy of it.
      const stagedMax = op.requestPut?.ignoreValue ? valuesAtOnce(this.#store) : DELETE_SLICE_KEYS;
      if (this.#txn.count - this.#txn.first >= stagedMax) this.#txn.passOn();
    }
    return results;
  }

  *deleteRange(request: DeleteRangeRequest): Steps<DeleteRangeResult> {
    const { key, rangeEnd, prevKv } = request;
    const txn = this.#txn;
    const total = rangeRows(this.#store, key, rangeEnd);
    if (
      rangeEnd.length === 0 ||
      total <= (prevKv ? valuesAtOnce(this.#store) : DELETE_SLICE_KEYS)
    ) {
      const asked =
        this.#response === undefined && prevKv ? { ...request, prevKv: false } : request;
      return this.#writer.deleteRange(txn, asked);
    }
    const prevKvs = [] as Rows;
    const result = { kind: 'deleteRange' as const, revision: txn.main, deleted: total, prevKvs };
    if (prevKv) {
      this.#readLater(createRangeRequest({ key, rangeEnd }), total, ({ kvs }) => {
        result.prevKvs = kvs;
      });
    }
    this.#store.stats.deletes++;
    let rest: Uint8Array | undefined = key;
    while (rest !== undefined) {
      rest = this.#writer.deleteSome(txn, rest, rangeEnd, DELETE_SLICE_KEYS);
      txn.passOn();
      yield;
    }
    return result;
  }

  /** Reads a small range now. A large one gets a placeholder that is filled later. */
  #range(request: RangeRequest, results: OpResult[]): void {
    if (this.#response === undefined) {
      results.push(EMPTY_RANGE);
      return;
    }
    const rows = readRows(this.#store, request);
    if (
      request.countOnly
        ? request.revision <= 0
        : readCost(this.#store, request, rows) <= APPLY_ROWS_MAX
    ) {
      results.push(withoutEtcdErrors(() => executeRange(this.#store, request)));
      return;
    }
    const at = results.length;
    results.push(EMPTY_RANGE);
    this.#readLater(request, rows, (result) => {
      results[at] = result;
    });
  }

  #put(op: RequestOp): OpResult {
    const result = withoutEtcdErrors(() => runOp(this.#writer, this.#txn, op));
    return result.kind === 'put' && this.#response === undefined
      ? { ...result, prevKv: undefined }
      : result;
  }

  #readLater(request: RangeRequest, total: number, fill: (result: RangeResult) => void): void {
    const place: ReadPlace = {
      revision: this.#store.visibleRevision,
      // Before its first change a transaction sees the whole revision before it.
      changes: this.#txn.count === 0 ? ALL_CHANGES : this.#txn.count,
      total,
    };
    this.#response?.add(request, place, fill);
  }

  #applied(outcome: TxnResult | DeleteRangeResult, changes: number): Applied {
    const response = this.#response;
    if (response === undefined || response.isEmpty)
      return { outcome: outcome, response: undefined };
    response.begin(outcome, changes);
    return { outcome, response };
  }
}
