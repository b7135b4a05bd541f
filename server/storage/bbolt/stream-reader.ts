// Reads a database in the order of stream-layout.ts as it arrives. The pairs of "key" are handed on
// at once, and only the other pages are kept. The bytes come from a peer, so they are validated.

import { concatBytes, EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { BboltReader, leafElement, type Pair, parsePage } from './bbolt-reader.ts';
import { PAGE_BYTES } from './limits.ts';
import { BboltError, readU64, viewOf } from './page.ts';
import { META_PAGES, readStreamMark } from './stream-layout.ts';

/**
 * Maximum buffered bytes of a stream: one leaf, or the small buckets and branches. Ten million
 * leases fit.
 */
const STREAM_KEPT_BYTES_MAX = 1 << 30;

export class BboltStreamReader {
  readonly #onPair: (pair: Pair) => void;
  #metas: Uint8Array = EMPTY_BYTES;
  #page = 0;
  /** The page after the last leaf. */
  #leavesEnd: number = META_PAGES;
  /** The beginning of the next leaf, or all that follows the leaves. */
  #kept: Uint8Array[] = [];
  #keptBytes = 0;
  /** The size of the next leaf, as far as it is known. */
  #neededBytes: number = META_PAGES * PAGE_BYTES;

  /** A pair is valid only during the call of `onPair`. */
  constructor(onPair: (pair: Pair) => void) {
    this.#onPair = onPair;
  }

  /** All pairs have been emitted. */
  get isPastLeaves(): boolean {
    return this.#page >= this.#leavesEnd;
  }

  /** Throws BboltError. */
  take(chunk: Uint8Array): void {
    let rest = chunk;
    while (this.#page < this.#leavesEnd && this.#keptBytes + rest.length >= this.#neededBytes) {
      const part = rest.subarray(0, this.#neededBytes - this.#keptBytes);
      const bytes = this.#keptBytes === 0 ? part : concatBytes([...this.#kept, part]);
      if (!this.#readPages(bytes)) continue;
      rest = rest.subarray(part.length);
      this.#page += bytes.length / PAGE_BYTES;
      this.#kept = [];
      this.#keptBytes = 0;
      this.#neededBytes = PAGE_BYTES;
    }
    this.#kept.push(new Uint8Array(rest));
    this.#keptBytes += rest.length;
    if (this.#keptBytes > STREAM_KEPT_BYTES_MAX)
      throw new BboltError(`page ${this.#page}: too large`);
  }

  /** Returns a reader for the buckets other than "key". Throws BboltError if bytes are missing. */
  end(): BboltReader {
    if (this.#page < this.#leavesEnd) throw new BboltError(`page ${this.#page}: file ends`);
    const rest = concatBytes(this.#kept);
    const restAt = this.#leavesEnd * PAGE_BYTES;
    return new BboltReader({
      path: 'the received database',
      sizeBytes: () => restAt + rest.length,
      read: (into, position) => {
        const from =
          position < restAt ? this.#metas.subarray(position) : rest.subarray(position - restAt);
        into.set(from.subarray(0, into.length));
        return Math.min(from.length, into.length);
      },
    });
  }

  /** Returns false if `bytes` is only the first page of a longer leaf. */
  #readPages(bytes: Uint8Array): boolean {
    const id = this.#page;
    if (id === 0) {
      const leafPages = readStreamMark(bytes);
      if (leafPages === undefined) throw new BboltError('the database is not in streaming order');
      this.#metas = new Uint8Array(bytes);
      this.#leavesEnd += leafPages;
      return true;
    }
    const pageCount = 1 + viewOf(bytes).getUint32(12, true);
    if (id + pageCount > this.#leavesEnd) throw new BboltError(`page ${id}: overflow out of range`);
    this.#neededBytes = pageCount * PAGE_BYTES;
    if (bytes.length < this.#neededBytes) return false;
    const page = parsePage(bytes, id);
    if (!page.isLeaf || readU64(page.view, 0) !== id) throw new BboltError(`page ${id} is no leaf`);
    for (let i = 0; i < page.count; i++) this.#onPair(leafElement(page, i).pair);
    return true;
  }
}
