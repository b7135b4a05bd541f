// Serves client reads: small ones at once and large ones in slices, so that listing a hundred
// thousand keys never blocks the event loop. A sliced read keeps its revision despite concurrent
// writes.

import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError, isEtcdError, readFailureOf } from '../../../lib/base/errors.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { RangeRequest, RequestOp, TxnRequest } from '../../../lib/proto/gen/rpc.ts';
import { hasRevisionFilters, isIndexOrder } from '../../../lib/proto/range-request.ts';
import { valuesAtOnce } from '../../apply/command-rows.ts';
import { executeRange } from '../../apply/range.ts';
import { RangeJob } from '../../apply/range-job.ts';
import type { LoadedRange, OpResult, RangeResult, TxnResult } from '../../apply/result.ts';
import { readTxn } from '../../apply/txn.ts';
import { TxnJob } from '../../apply/txn-job.ts';
import { unload } from '../../apply/unload.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import type { RequestDurations } from '../request-durations.ts';
import type { SlowRequests } from '../slow-requests.ts';
import { type ReadCaller, type ReadDone, SlicedReads } from './sliced-reads.ts';

export class KvReader {
  readonly #store: MvccStore;
  readonly #clock: Clock;
  readonly #durations: RequestDurations;
  readonly #slow: SlowRequests;
  readonly #sliced: SlicedReads;

  constructor(
    store: MvccStore,
    time: { readonly clock: Clock; readonly scheduler: Scheduler },
    durations: RequestDurations,
    slow: SlowRequests,
  ) {
    this.#store = store;
    this.#clock = time.clock;
    this.#durations = durations;
    this.#slow = slow;
    this.#sliced = new SlicedReads(store, time);
  }

  /**
   * Reads a range, synchronously if it is small. `askedMs` is when it began waiting for its read
   * index. A large read fails with an error once its `caller` is finished.
   */
  range(
    request: RangeRequest,
    done: ReadDone<RangeResult>,
    askedMs?: number,
    caller?: ReadCaller,
  ): void {
    if (!this.#isSmall(request))
      this.#rangeInSlices(request, this.#timed(request, done, askedMs), caller);
    else if (askedMs === undefined) this.#rangeAlone(request, done, caller);
    else this.#rangeOfTurn(request, done, askedMs, caller);
  }

  /** Records a range request that failed to get a read index. */
  unreadable(askedMs: number): void {
    this.#durations.answered('range', false, askedMs);
  }

  /** Like `range`, for a read-only transaction. */
  txn(request: TxnRequest, done: ReadDone<TxnResult>, caller?: ReadCaller): void {
    const startMs = this.#clock.monotonicMs();
    if (!isSmallTxn(request, valuesAtOnce(this.#store)) || this.#store.isAhead) {
      this.#txnInSlices(request, done, startMs, caller);
      return;
    }
    const result = this.#attempt(() => readTxn(this.#store, request));
    const tookMs = this.#endTxn(request, result, startMs);
    caller?.addWork?.(tookMs);
    done(result);
  }

  /** Runs `read` in the slice of a turn that all large reads share: at once, if that is free. */
  inTurn(read: () => void, caller?: ReadCaller): void {
    this.#sliced.begin({ heldBytes: 0, step: () => true, close: () => undefined }, read, caller);
  }

  /** The same read as `range` without a total, for streams that count by themselves. */
  chunk(request: RangeRequest, caller?: ReadCaller): LoadedRange | EtcdError {
    const startMs = this.#clock.monotonicMs();
    const result = this.#attempt(() => executeRange(this.#store, request, false));
    const tookMs = this.#clock.monotonicMs() - startMs;
    this.#durations.range(!isEtcdError(result), tookMs);
    caller?.addWork?.(tookMs);
    return result;
  }

  /** The same response with its values left in the store. To be called when it is received. */
  unload<R extends OpResult>(result: R): R {
    return unload(this.#store, result);
  }

  /** Reads one of a turn's ranges, which share two clock readings. */
  #rangeOfTurn(
    request: RangeRequest,
    done: ReadDone<RangeResult>,
    askedMs: number,
    caller: ReadCaller | undefined,
  ): void {
    this.#durations.beginRange(this.#clock);
    const result = this.#readSmall(request, caller);
    done(result);
    this.#durations.endRange(!isEtcdError(result), askedMs);
    // Read the clock again only for a request that was already slow when the turn began.
    if (this.#durations.rangesFromMs - askedMs > this.#slow.warningMs) {
      this.#slow.range(request, result, this.#clock.monotonicMs() - askedMs);
    }
  }

  /** The read of one key is too short to be worth timing. */
  #readSmall(request: RangeRequest, caller: ReadCaller | undefined): RangeResult | EtcdError {
    const isTimed = request.rangeEnd.length > 0;
    const startMs = isTimed ? this.#clock.monotonicMs() : 0;
    const result = this.#attempt(() => executeRange(this.#store, request));
    if (isTimed) caller?.addWork?.(this.#clock.monotonicMs() - startMs);
    return result;
  }

  /** While a transaction is partly applied, a range's keys must be counted one by one. */
  #isSmall(request: RangeRequest): boolean {
    return (
      isSmall(request, valuesAtOnce(this.#store)) &&
      (request.rangeEnd.length === 0 || !this.#store.isAhead)
    );
  }

  #rangeAlone(
    request: RangeRequest,
    done: ReadDone<RangeResult>,
    caller: ReadCaller | undefined,
  ): void {
    const startMs = this.#clock.monotonicMs();
    const result = this.#readSmall(request, caller);
    const tookMs = this.#clock.monotonicMs() - startMs;
    this.#durations.range(!isEtcdError(result), tookMs);
    this.#durations.request('range', !isEtcdError(result), tookMs);
    if (tookMs > this.#slow.warningMs) this.#slow.range(request, result, tookMs);
    done(result);
  }

  #timed(
    request: RangeRequest,
    done: ReadDone<RangeResult>,
    askedMs: number | undefined,
  ): ReadDone<RangeResult> {
    const startMs = this.#clock.monotonicMs();
    return (result) => {
      const nowMs = this.#clock.monotonicMs();
      const success = !isEtcdError(result);
      this.#durations.range(success, nowMs - startMs);
      const tookMs = nowMs - (askedMs ?? startMs);
      this.#durations.request('range', success, tookMs);
      if (tookMs > this.#slow.warningMs) this.#slow.range(request, result, tookMs);
      done(result);
    };
  }

  #rangeInSlices(
    request: RangeRequest,
    done: ReadDone<RangeResult>,
    caller: ReadCaller | undefined,
  ): void {
    const job = this.#attempt(() => new RangeJob(this.#store, request));
    if (isEtcdError(job)) {
      done(job);
      return;
    }
    this.#sliced.begin(job, done, caller);
  }

  #txnInSlices(
    request: TxnRequest,
    done: ReadDone<TxnResult>,
    startMs: number,
    caller: ReadCaller | undefined,
  ): void {
    const finish = (result: TxnResult | EtcdError): void => {
      this.#endTxn(request, result, startMs);
      done(result);
    };
    const job = this.#attempt(() => new TxnJob(this.#store, request));
    if (isEtcdError(job)) finish(job);
    else this.#sliced.begin(job, finish, caller);
  }

  /** Returns the duration. */
  #endTxn(request: TxnRequest, result: TxnResult | EtcdError, startMs: number): number {
    const tookMs = this.#clock.monotonicMs() - startMs;
    this.#durations.request('readonlyTxn', !isEtcdError(result), tookMs);
    if (tookMs > this.#slow.warningMs) this.#slow.readTxn(request, result, tookMs);
    return tookMs;
  }

  #attempt<T>(read: () => T): T | EtcdError {
    // A snapshot is being installed: nothing can be read until it is.
    if (!this.#store.isReady) return new EtcdError('timeout');
    try {
      return read();
    } catch (error) {
      return readFailureOf(error);
    }
  }
}

/**
 * A limit keeps a read short only where the index gives the rows in order and, at the current
 * revision, the total.
 */
function isSmall(request: RangeRequest, rowsMax: number): boolean {
  if (request.rangeEnd.length === 0) return true;
  if (request.limit <= 0 || request.limit > rowsMax || request.revision > 0) return false;
  return isIndexOrder(request) && !hasRevisionFilters(request);
}

/**
 * A small transaction compares single keys, and its ranges together read no more rows than a small
 * one does.
 */
function isSmallTxn(request: TxnRequest, rowsMax: number): boolean {
  for (const compare of request.compare) {
    if (compare.rangeEnd.length > 0) return false;
  }
  return areSmall(request.success, rowsMax) && areSmall(request.failure, rowsMax);
}

function areSmall(ops: readonly RequestOp[], rowsMax: number): boolean {
  let rows = 0;
  for (const { requestRange } of ops) {
    if (requestRange === undefined) continue;
    if (!isSmall(requestRange, rowsMax)) return false;
    rows += requestRange.rangeEnd.length === 0 ? 1 : requestRange.limit;
  }
  return rows <= rowsMax;
}
