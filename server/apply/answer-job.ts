// Owns the big ranges in the answer of a transaction that writes. What they find cannot change the
// store, so they are read after the transaction, in steps beside all other work, as it saw them: at
// its place among the writes. Equal ranges at one place are read once. etcd reads them while every
// later write waits.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { encodeRangeRequest, type RangeRequest } from '../../lib/proto/gen/rpc.ts';
import { ALL_CHANGES } from '../mvcc/select-cursor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { checkAnswerSize, RangeJob } from './range-job.ts';
import type { ApplyResult, RangeResult } from './result.ts';

/** Gives each byte a character of its own. */
const ONE_BYTE_TEXT = new TextDecoder('latin1');

/** What a transaction saw at one of its operations. */
export interface ReadPlace {
  /** The revision of the store, own writes included. */
  readonly revision: number;
  /** So many changes of that revision are seen. */
  readonly changes: number;
  /** Keys of the range. */
  readonly total: number;
}

interface LateRange {
  readonly request: RangeRequest;
  readonly place: ReadPlace;
  /** Puts the result into the answer. */
  readonly fill: (result: RangeResult) => void;
}

export class AnswerJob {
  readonly #store: MvccStore;
  readonly #ranges: LateRange[] = [];
  readonly #known: Map<string, { readonly result: RangeResult; readonly sizeBytes: number }> =
    new Map();
  #answer: ApplyResult | undefined = undefined;
  /** Changes of the transaction in all. */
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

  /** The transaction has ended: this is its answer, but for the ranges. */
  begin(answer: ApplyResult, changes: number): void {
    this.#answer = answer;
    this.#changes = changes;
  }

  /**
   * The answer once it is complete. Throws answerTooLarge, or timeout: the transaction is applied
   * all the same.
   */
  step(): ApplyResult | undefined {
    const range = this.#ranges[this.#next];
    if (range === undefined) return this.#answer;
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
    checkAnswerSize(this.#store, this.#sizeBytes);
    range.fill(known.result);
    this.#next++;
    return undefined;
  }

  /** Nothing more is asked of this job. */
  close(): void {
    this.#job?.close();
    this.#job = undefined;
  }

  #read({ request, place }: LateRange): RangeResult | undefined {
    try {
      this.#job ??= new RangeJob(this.#store, request, this.#placeAfterAll(place));
      const result = this.#job.step();
      checkAnswerSize(this.#store, this.#sizeBytes + this.#job.sizeBytes);
      return result;
    } catch (error) {
      // "Compacted" would say that nothing was written.
      if (isEtcdError(error) && error.code === 'compacted') throw new EtcdError('timeout');
      throw error;
    }
  }

  /** A read behind the last change is one of the whole revision, which the index finds sooner. */
  #placeAfterAll(place: ReadPlace): ReadPlace {
    if (place.changes < this.#changes) return place;
    return { ...place, changes: ALL_CHANGES };
  }
}

/** Equal for ranges that find the same. */
function textOf({ request, place }: LateRange): string {
  return `${place.revision} ${place.changes} ${ONE_BYTE_TEXT.decode(encodeRangeRequest(request))}`;
}
