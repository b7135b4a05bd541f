// Reads the large ranges in the response of a write transaction. Their results cannot affect the
// store, so they are read afterwards, in steps, as of their position among the transaction's
// writes. Identical ranges at one position are read once. etcd blocks all later writes while it
// reads them.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { encodeRangeRequest, type RangeRequest } from '../../lib/proto/gen/rpc.ts';
import { sizeRows } from '../../lib/proto/row-bytes.ts';
import { ALL_CHANGES } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { RangeJob } from './range-job.ts';
import type { ApplyResult, OpResult, RangeResult, Rows } from './result.ts';
import { StreamedRows } from './streamed-rows.ts';
import { unload } from './unload.ts';

/** Gives each byte a character of its own. */
const ONE_BYTE_TEXT = new TextDecoder('latin1');

/** The state visible to one operation of a transaction. */
export interface ReadPlace {
  /** The revision of the store, own writes included. */
  readonly revision: number;
  /** How many changes of that revision are visible. */
  readonly changes: number;
  /** Keys of the range. */
  readonly total: number;
}

interface LateRange {
  readonly request: RangeRequest;
  readonly place: ReadPlace;
  /** Stores the result in the response. */
  readonly fill: (result: RangeResult) => void;
}

export class ResponseJob {
  /** The oldest revision that the response needs. */
  revision: number = Number.POSITIVE_INFINITY;
  readonly #store: MvccStore;
  readonly #ranges: LateRange[] = [];
  readonly #known: Map<string, RangeResult> = new Map();
  #response: ApplyResult | undefined = undefined;
  /** Total number of changes in the transaction. */
  #changes = 0;
  #next = 0;
  #job: RangeJob | undefined = undefined;
  #loadedBytes = 0;

  constructor(store: MvccStore) {
    this.#store = store;
  }

  /** Bytes in memory for the ranges. */
  get heldBytes(): number {
    return this.#loadedBytes + (this.#job?.heldBytes ?? 0);
  }

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  add(request: RangeRequest, place: ReadPlace, fill: LateRange['fill']): void {
    this.#ranges.push({ request, place, fill });
    const revision = request.revision > 0 ? request.revision : place.revision - 1;
    this.revision = Math.min(this.revision, revision);
  }

  /** Takes the result of an operation that has run, and unloads it if the response is large. */
  keep(result: OpResult): OpResult {
    const sizeBytes = valueBytesOf(result);
    // A result without rows may be filled later, so it must stay the same object.
    if (sizeBytes === 0 || this.#loadedBytes + sizeBytes <= this.#store.streamedBytesMin) {
      this.#loadedBytes += sizeBytes;
      return result;
    }
    const unloaded = unload(this.#store, result);
    const rows = rowsOf(unloaded);
    if (rows instanceof StreamedRows) this.revision = Math.min(this.revision, rows.revision);
    return unloaded;
  }

  /** Called when the transaction ends, with the response that still lacks the ranges. */
  begin(response: ApplyResult, changes: number): void {
    this.#response = response;
    this.#changes = changes;
  }

  /**
   * Returns the response once it is complete. Throws responseTooLarge or timeout; the transaction
   * stays applied in both cases.
   */
  step(spareBytes: number = Infinity): ApplyResult | undefined {
    const range = this.#ranges[this.#next];
    if (range === undefined) return this.#response;
    const text = textOf(range);
    let known = this.#known.get(text);
    if (known === undefined) {
      known = this.#read(range, spareBytes);
      if (known === undefined) return undefined;
      if (!(known.kvs instanceof StreamedRows)) this.#loadedBytes += sizeRows(known.kvs);
      this.#known.set(text, known);
      this.close();
    }
    range.fill(known);
    this.#next++;
    return undefined;
  }

  /** Releases the job's resources. */
  close(): void {
    this.#job?.close();
    this.#job = undefined;
  }

  #read({ request, place }: LateRange, spareBytes: number): RangeResult | undefined {
    try {
      this.#job ??= new RangeJob(this.#store, request, this.#placeAfterAll(place));
      return this.#job.step(Math.min(this.#store.streamedBytesMin, spareBytes) - this.#loadedBytes);
    } catch (error) {
      // "Compacted" would say that nothing was written.
      if (isEtcdError(error) && error.code === 'compacted') throw new EtcdError('timeout');
      throw error;
    }
  }

  /** A read after the last change sees the whole revision, which is faster to look up. */
  #placeAfterAll(place: ReadPlace): ReadPlace {
    if (place.changes < this.#changes) return place;
    return { ...place, changes: ALL_CHANGES };
  }
}

/** Has none for a nested transaction, whose operations are taken one by one. */
function rowsOf(result: OpResult): Rows {
  if (result.kind === 'range') return result.kvs;
  if (result.kind === 'deleteRange') return result.prevKvs;
  if (result.kind !== 'put' || result.prevKv === undefined) return [];
  return result.prevKv instanceof StreamedRows ? result.prevKv : [result.prevKv];
}

function valueBytesOf(result: OpResult): number {
  return sizeRows(rowsOf(result));
}

/** A cache key that is equal for ranges with the same result. */
function textOf({ request, place }: LateRange): string {
  return `${place.revision} ${place.changes} ${ONE_BYTE_TEXT.decode(encodeRangeRequest(request))}`;
}
