// Runs a large read-only transaction in steps: first the comparisons, then each range of the chosen
// branch. All reads use the starting revision, so the result equals that of `readTxn` at the start.

import type { RangeRequest, RequestOp, TxnRequest } from '../../lib/proto/gen/rpc.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { CompareJob } from './compare.ts';
import { checkResponseSize, RangeJob } from './range-job.ts';
import type { OpResult, TxnResult } from './result.ts';
import { checkRangeRevision } from './txn.ts';

/** The chosen branch. */
interface Branch {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** One per operation. That of a single key begins in its turn, and so reuses pooled columns. */
  readonly ranges: (RangeJob | undefined)[];
}

export class TxnJob {
  /** The oldest revision that it may read. */
  readonly revision: number;
  readonly #store: MvccStore;
  readonly #request: TxnRequest;
  readonly #revision: number;
  readonly #responses: OpResult[] = [];
  /** Comparisons that hold. */
  #held = 0;
  #comparing: CompareJob | undefined = undefined;
  #branch: Branch | undefined = undefined;
  /** Bytes of the responses. */
  #sizeBytes = 0;
  /** Bytes in memory for the finished ranges. */
  #finishedBytes = 0;

  /** Throws compacted or futureRev. */
  constructor(store: MvccStore, request: TxnRequest) {
    this.#store = store;
    this.#request = request;
    this.#revision = store.revision;
    this.revision = [...request.success, ...request.failure].reduce((oldest, { requestRange }) => {
      const revision = requestRange?.revision ?? 0;
      return revision > 0 ? Math.min(oldest, revision) : oldest;
    }, store.revision);
    // Ranges that begin while their revision is still the current one count their keys without
    // visiting them.
    while (this.#branch === undefined && !this.#isRangeCompared()) this.#decide();
  }

  /** Bytes in memory for the ranges of this transaction. */
  get heldBytes(): number {
    return this.#finishedBytes + (this.#branch?.ranges[this.#responses.length]?.heldBytes ?? 0);
  }

  /** Returns the result once complete. Throws the errors of RangeJob and of the constructor. */
  step(spareBytes: number = Infinity): TxnResult | undefined {
    if (this.#branch === undefined) {
      this.#decide();
      return undefined;
    }
    const { succeeded, ranges } = this.#branch;
    if (this.#responses.length < ranges.length) this.#read(this.#branch, spareBytes);
    if (this.#responses.length < ranges.length) return undefined;
    return { kind: 'txn', revision: this.#revision, succeeded, responses: this.#responses };
  }

  /** Releases the job's resources. */
  close(): void {
    if (this.#branch === undefined) return;
    for (let i = this.#responses.length; i < this.#branch.ranges.length; i++) {
      this.#branch.ranges[i]?.close();
    }
  }

  #isRangeCompared(): boolean {
    const compare = this.#request.compare[this.#held];
    return compare !== undefined && compare.rangeEnd.length > 0;
  }

  #decide(): void {
    const compare = this.#request.compare[this.#held];
    if (compare !== undefined) {
      this.#comparing ??= new CompareJob(this.#store, compare, this.#revision);
      const holds = this.#comparing.step();
      if (holds === undefined) return;
      this.#comparing = undefined;
      if (!holds) {
        this.#choose(false);
        return;
      }
      this.#held++;
    }
    if (this.#held === this.#request.compare.length) this.#choose(true);
  }

  #choose(succeeded: boolean): void {
    const ops = succeeded ? this.#request.success : this.#request.failure;
    for (const { requestRange } of ops) {
      if (requestRange !== undefined) checkRangeRevision(this.#store, requestRange, this.#revision);
    }
    const ranges = ops.map(({ requestRange }) =>
      requestRange?.rangeEnd.length ? this.#begin(requestRange) : undefined,
    );
    this.#branch = { succeeded, ops, ranges };
  }

  #begin(request: RangeRequest): RangeJob {
    return new RangeJob(this.#store, request, { revision: this.#revision });
  }

  #read({ ops, ranges }: Branch, spareBytes: number): void {
    const next = this.#responses.length;
    const request = ops[next]?.requestRange;
    if (request === undefined) {
      this.#responses.push({ kind: 'empty' });
      return;
    }
    ranges[next] ??= this.#begin(request);
    const range = ranges[next];
    const result = range.step(Math.min(this.#store.streamedBytesMin, spareBytes) - this.#sizeBytes);
    checkResponseSize(this.#sizeBytes + range.sizeBytes);
    if (result === undefined) return;
    this.#sizeBytes += range.sizeBytes;
    this.#finishedBytes += range.heldBytes;
    this.#responses.push(result);
    range.close();
  }
}
