// Reads the large ranges in the response of a write transaction. Their results cannot affect the
// store, so they are read afterwards, in steps, as of their position among the transaction's
// writes. Identical ranges at one position are read once. etcd blocks all later writes while it
// reads them.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { encodeRangeRequest, type RangeRequest } from '../../lib/proto/gen/rpc.ts';
import { ALL_CHANGES } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { checkResponseSize, RangeJob } from './range-job.ts';
import type { ApplyResult, RangeResult } from './result.ts';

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
  readonly #store: MvccStore;
  readonly #ranges: LateRange[] = [];
  readonly #known: Map<string, { readonly result: RangeResult; readonly sizeBytes: number }> =
    new Map();
  #response: ApplyResult | undefined = undefined;
  /** Total number of changes in the transaction. */
  #changes = 0;
  #next = 0;
  #job: RangeJob | undefined = undefined;
  #sizeBytes = 0;

  constructor(store: MvccStore) {
    this.#store = store;
  }

  /** Bytes in memory for the ranges. */
  get heldBytes(): number {
    return this.#sizeBytes + (this.#job?.heldBytes ?? 0);
  }

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  add(request: RangeRequest, place: ReadPlace, fill: LateRange['fill']): void {
    this.#ranges.push({ request, place, fill });
  }

  /** Counts values that the transaction has read itself. Returns the size so far. */
  addBytes(sizeBytes: number): number {
    this.#sizeBytes += sizeBytes;
    return this.#sizeBytes;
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
  step(): ApplyResult | undefined {
    const range = this.#ranges[this.#next];
    if (range === undefined) return this.#response;
    const text = textOf(range);
    let known = this.#known.get(text);
    if (known === undefined) {
      const result = this.#read(range);
      if (result === undefined) return undefined;
      known = { result, sizeBytes: this.#job?.sizeBytes ?? 0 };
      this.#known.set(text, known);
      this.close();
    }
    this.#sizeBytes += known.sizeBytes;
    checkResponseSize(this.#store, this.#sizeBytes);
    range.fill(known.result);
    this.#next++;
    return undefined;
  }

  /** Releases the job's resources. */
  close(): void {
    this.#job?.close();
    this.#job = undefined;
  }

  #read({ request, place }: LateRange): RangeResult | undefined {
    try {
      this.#job ??= new RangeJob(this.#store, request, this.#placeAfterAll(place));
      const result = this.#job.step();
      checkResponseSize(this.#store, this.#sizeBytes + this.#job.sizeBytes);
      return result;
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

/** A cache key that is equal for ranges with the same result. */
function textOf({ request, place }: LateRange): string {
  return `${place.revision} ${place.changes} ${ONE_BYTE_TEXT.decode(encodeRangeRequest(request))}`;
}
