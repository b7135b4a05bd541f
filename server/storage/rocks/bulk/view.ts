// A point-in-time view of all buckets that can be read while writes continue. Used for snapshots
// and the whole-store hash.

import { at } from '../../../../lib/base/assert.ts';
import { META_BUCKETS, type MetaBucket } from '../../../../lib/base/backend.ts';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { isBlockKey, type Revision } from '../../../../lib/base/revision-key.ts';
import type { Pair } from '../../bbolt/bbolt-reader.ts';
import type { BucketSource } from '../../bbolt/bbolt-writer.ts';
import type { BlockSource } from '../../bbolt/stream-writer.ts';
import { Block } from '../../blocks/block.ts';
import { StoreFatalError } from '../errors.ts';
import { freeBuffers } from '../free-buffers.ts';
import type { Generation } from '../generations/generation.ts';
import type { RowStream } from '../generations/row-stream.ts';
import { VIEW_ROWS } from '../limits.ts';
import { bucketOfKey, bucketStart } from '../records/meta-buckets.ts';

export type BucketName = 'key' | MetaBucket;

/** etcd's buckets in the order bbolt keeps them. */
export const BUCKET_NAMES: readonly BucketName[] = (['key', ...META_BUCKETS] as const).toSorted();

export class BackendView {
  readonly #revisions: RowStream;
  readonly #meta: RowStream;
  #closed: boolean;

  /** No record comes before `first`. */
  constructor(generation: Generation, first: Revision) {
    this.#revisions = generation.openRevisions(first);
    this.#meta = generation.openStream('meta', undefined);
    this.#closed = false;
  }

  /**
   * All pairs of a bucket with etcd's keys, in batches. One bucket is read at a time, each at most
   * once.
   */
  async *pairs(bucket: BucketName): AsyncGenerator<Pair[]> {
    if (bucket === 'key') {
      for (;;) {
        const { rows, finished } = await this.#next(this.#revisions);
        if (rows.length > 0) yield revisionPairs(rows);
        if (finished) return;
      }
    }
    this.#meta.seek(bucketStart(bucket));
    for (;;) {
      const { rows, finished } = await this.#next(this.#meta);
      let count = 0;
      while (count < rows.length / 2 && bucketOfKey(rows[2 * count] as Uint8Array) === bucket)
        count += 1;
      if (count > 0) yield metaPairs(rows, count);
      if (finished || count < rows.length / 2) return;
    }
  }

  /** Every bucket with its pairs, ascending, as the writer of bbolt files takes them. */
  *buckets(): Generator<BucketSource> {
    for (const bucket of BUCKET_NAMES) {
      yield { name: utf8Bytes(bucket), batches: this.pairs(bucket) };
    }
  }

  /** The "key" bucket of the current layout, read on this thread, in place of its pairs. */
  blocks(): BlockSource {
    let rows: readonly Uint8Array[] = [];
    let finished = false;
    let next = 1;
    return {
      next: () => {
        if (next > rows.length && !finished) {
          ({ rows, finished } = this.#revisions.nextNow(VIEW_ROWS));
          next = 1;
        }
        const bytes = rows[next];
        next += 2;
        return bytes && new Block(bytes);
      },
      release: (blocks) => freeBuffers(blocks.map(({ bytes }) => bytes)),
    };
  }

  /** Releases the view. Safe to call twice. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#revisions.close();
    await this.#meta.close();
  }

  #next(stream: RowStream): ReturnType<RowStream['next']> {
    if (this.#closed) throw new StoreFatalError('the view was closed while it was read');
    return stream.next(VIEW_ROWS);
  }
}

/** The first `count` rows of alternating keys and values, without the bucket byte. */
function metaPairs(rows: readonly Uint8Array[], count: number): Pair[] {
  return Array.from({ length: count }, (_, i) => [
    at(rows, 2 * i).subarray(1),
    at(rows, 2 * i + 1),
  ]);
}

/** The records of rows in either layout. */
function revisionPairs(rows: readonly Uint8Array[]): Pair[] {
  const pairs: Pair[] = [];
  for (let row = 0; row < rows.length; row += 2) {
    if (isBlockKey(at(rows, row))) {
      const block = new Block(at(rows, row + 1));
      for (let i = 0; i < block.count; i++) pairs.push([block.key(i), block.value(i)]);
    } else {
      pairs.push([at(rows, row), at(rows, row + 1)]);
    }
  }
  return pairs;
}
