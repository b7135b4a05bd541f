// The order of pages in a streamed database. It is an ordinary bbolt file, which can also be
// written and read from front to end:
//
//   metas | leaves of "key", ascending | small buckets | branches of "key" | root
//
// The metas come first and need the size, so the leaves are counted ahead from the sizes of the
// blocks, and the last two parts are padded with free pages. A mark after the first meta, where
// bbolt reads nothing and writes zeros, gives the number of pages of leaves.

import { equalBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import { PAGE_BYTES } from './limits.ts';
import { ELEMENT_BYTES, META_BYTES, PAGE_HEADER_BYTES, readU64, viewOf, writeU64 } from './page.ts';

/** Blocks share a leaf up to this size, so that about 6 % of a streamed database is padding. */
const STREAM_LEAF_BYTES = 32 << 10;

export const META_PAGES = 2;

const MARK = utf8Bytes('etcd-ts stream 1');

export function writeStreamMark(head: Uint8Array, leafPages: number): void {
  head.set(MARK, META_BYTES);
  writeU64(viewOf(head), META_BYTES + MARK.length, leafPages);
}

/**
 * The number of leaf pages recorded in `head`; undefined if the database is not in stream layout.
 */
export function readStreamMark(head: Uint8Array): number | undefined {
  const end = META_BYTES + MARK.length;
  if (head.length < META_PAGES * PAGE_BYTES) return undefined;
  return equalBytes(head.subarray(META_BYTES, end), MARK) ? readU64(viewOf(head), end) : undefined;
}

/** Groups blocks of records into leaves. */
export class LeafCounter {
  leafCount = 0;
  #fullPages = 0;
  #leafBytes = 0;

  get pageCount(): number {
    return this.#fullPages + Math.ceil(this.#leafBytes / PAGE_BYTES);
  }

  /** True when the block begins a new leaf. */
  add(block: { readonly count: number; readonly payloadBytes: number }): boolean {
    const sizeBytes = block.count * ELEMENT_BYTES + block.payloadBytes;
    const isNew = this.leafCount === 0 || this.#leafBytes + sizeBytes > STREAM_LEAF_BYTES;
    if (isNew) {
      this.#fullPages = this.pageCount;
      this.#leafBytes = PAGE_HEADER_BYTES;
      this.leafCount++;
    }
    this.#leafBytes += sizeBytes;
    return isNew;
  }
}
