// Writes a bbolt database from front to end, in chunks, in the order of stream-layout.ts.

import { createHash, type Hash } from 'node:crypto';
import { assert, at, must } from '../../../lib/base/assert.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import type { Block } from '../blocks/block.ts';
import { type BucketSource, bucketValue, encodeMetas } from './bbolt-writer.ts';
import { DEPTH_MAX, PAGE_BYTES, STREAM_CHUNK_BYTES } from './limits.ts';
import { BUCKET_ELEMENT } from './page.ts';
import { PageBuffer } from './page-buffer.ts';
import { LeafCounter, META_PAGES, writeStreamMark } from './stream-layout.ts';
import { TreeBuilder } from './tree-builder.ts';

/** Leaves for each branch page over all levels, at least: a page holds 120 revisions as keys. */
const BRANCH_CHILDREN_MIN = 100;

/** The LeafCounter's totals for the blocks to be written. */
export interface StreamPlan {
  readonly leafCount: number;
  readonly leafPages: number;
  /** Whether the SHA-256 is wanted. */
  readonly isHashed: boolean;
}

/** Blocks in ascending order. */
export interface BlockSource {
  next(): Block | undefined;
  /** The writer is done with these. */
  release(blocks: readonly Block[]): void;
}

/** The value is undefined for "key", whose root is known last. */
type RootElement = readonly [name: Uint8Array, value: Uint8Array | undefined];

export class BboltStreamWriter {
  readonly totalBytes: number;
  readonly #plan: StreamPlan;
  readonly #blocks: BlockSource;
  readonly #root: readonly RootElement[];
  readonly #rootPage: number;
  readonly #hash: Hash | undefined;
  readonly #leaves: PageBuffer = new PageBuffer(PAGE_BYTES, 0);
  /** All pages after the leaves. */
  readonly #rest: PageBuffer;
  readonly #tree: TreeBuilder;
  readonly #counter: LeafCounter = new LeafCounter();
  #leaf: Block[] = [];
  #phase: 'metas' | 'leaves' | 'rest' | 'done' = 'metas';

  private constructor(
    plan: StreamPlan,
    blocks: BlockSource,
    rest: PageBuffer,
    root: RootElement[],
  ) {
    this.#plan = plan;
    this.#blocks = blocks;
    this.#rest = rest;
    this.#root = root;
    this.#tree = new TreeBuilder(rest, 0);
    this.#hash = plan.isHashed ? createHash('sha256') : undefined;
    // The last page of each level may be nearly empty, and a tree has no more levels than leaves.
    const levelsMax = Math.min(DEPTH_MAX, plan.leafCount + 1);
    this.#rootPage = rest.pageCount + Math.ceil(plan.leafCount / BRANCH_CHILDREN_MIN) + levelsMax;
    this.totalBytes = (this.#rootPage + 1) * PAGE_BYTES;
  }

  /** `buckets` ascend by name. The pairs of "key" are not read: they come from `blocks`. */
  static async begin(
    plan: StreamPlan,
    buckets: Iterable<BucketSource>,
    blocks: BlockSource,
  ): Promise<BboltStreamWriter> {
    const rest = new PageBuffer(PAGE_BYTES, 0);
    rest.pageCount = META_PAGES + plan.leafPages;
    const root: RootElement[] = [];
    for (const { name, batches } of buckets) {
      if (utf8Text(name) === 'key') {
        root.push([name, undefined]);
        continue;
      }
      const tree = new TreeBuilder(rest, 0);
      for await (const batch of batches) for (const [key, value] of batch) tree.add(key, value);
      // No bucket is inline, so that the root fits one page.
      root.push([name, bucketValue(tree.finish(0))]);
    }
    return new BboltStreamWriter(plan, blocks, rest, root);
  }

  /**
   * The next bytes, empty at the end. The caller owns the buffer and may pass it back as `spare`.
   */
  next(spare: Uint8Array | undefined): Uint8Array {
    const chunk = this.#next(spare);
    this.#hash?.update(chunk);
    return chunk;
  }

  digest(): Uint8Array {
    assert(this.#phase === 'done', 'a database is hashed to its end');
    return new Uint8Array(must(this.#hash, 'the hash was asked for').digest());
  }

  #next(spare: Uint8Array | undefined): Uint8Array {
    if (this.#phase === 'done') return new Uint8Array(0);
    if (this.#phase === 'rest') return this.#writeRest();
    if (this.#phase === 'leaves') return this.#writeLeaves(spare);
    this.#phase = this.#plan.leafCount === 0 ? 'rest' : 'leaves';
    const metas = encodeMetas(this.#rootPage, this.#rootPage + 1);
    writeStreamMark(metas, this.#plan.leafPages);
    return metas;
  }

  #writeLeaves(spare: Uint8Array | undefined): Uint8Array {
    const pages = this.#leaves;
    pages.continueIn(new Uint8Array(spare?.buffer ?? new ArrayBuffer(2 * STREAM_CHUNK_BYTES)));
    const written: Block[] = [];
    while (this.#phase === 'leaves' && pages.length < STREAM_CHUNK_BYTES) {
      const block = this.#blocks.next();
      if ((block === undefined || this.#counter.add(block)) && this.#leaf.length > 0) {
        this.#tree.addLeaf(at(this.#leaf, 0).key(0).slice(), pages.writeBlocks(this.#leaf));
        written.push(...this.#leaf);
        this.#leaf = [];
      }
      if (block === undefined) this.#phase = 'rest';
      else this.#leaf.push(block);
    }
    this.#blocks.release(written);
    return pages.bytes.subarray(0, pages.length);
  }

  #writeRest(): Uint8Array {
    assert(this.#leaves.pageCount === META_PAGES + this.#plan.leafPages, 'the leaves were counted');
    const pages = this.#rest;
    const keyBucket = bucketValue(this.#tree.finish(0));
    pages.skipTo(this.#rootPage);
    const root = new TreeBuilder(pages, BUCKET_ELEMENT);
    for (const [name, value] of this.#root) root.add(name, value ?? keyBucket);
    root.finish(0);
    assert(pages.pageCount === this.#rootPage + 1, 'the root is the last page');
    this.#phase = 'done';
    return pages.bytes.subarray(0, pages.length);
  }
}
