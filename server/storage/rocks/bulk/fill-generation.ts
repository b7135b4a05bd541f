// Fills an empty generation: from etcd's buckets, for a snapshot or the data of another etcd, or
// from the live generation, for a defragmentation. It works in slices, on any thread.

import { at } from '../../../../lib/base/assert.ts';
import { META_BUCKETS } from '../../../../lib/base/backend.ts';
import { utf8Bytes, utf8Text } from '../../../../lib/base/bytes.ts';
import {
  isBefore,
  isBlockKey,
  isRevisionKey,
  isTombstoneKey,
  mainOf,
  type Revision,
  subOf,
} from '../../../../lib/base/revision-key.ts';
import { BboltReader, type Pair } from '../../bbolt/bbolt-reader.ts';
import type { BucketSource } from '../../bbolt/bbolt-writer.ts';
import { Block } from '../../blocks/block.ts';
import { NODE_FILE_SYSTEM } from '../../node-file-system.ts';
import { GenerationBuildError } from '../errors.ts';
import { freeBuffers } from '../free-buffers.ts';
import type { Generation } from '../generations/generation.ts';
import { Pacer } from '../generations/pacer.ts';
import { VIEW_ROWS } from '../limits.ts';
import { STAT_KEY } from '../own-keys.ts';
import { Accounting } from '../records/accounting.ts';
import { BlockLayout } from '../records/block-layout.ts';
import { endOf } from '../records/layout.ts';
import { MetaKeyScratch } from '../records/meta-buckets.ts';
import { roomCheck } from '../room-check.ts';

/**
 * Bytes per step of a long job, which bounds the step for large values (the request limit is 1.5
 * MiB).
 */
const SLICE_BYTES = 256 * 1024;

/** Rounds in which a defragmentation's thread copies what was written during the round before. */
const COPY_ROUNDS_MAX = 16;

/** Buckets and their pairs, wherever they come from. Pairs come in ascending order. */
type BucketSources = AsyncIterable<BucketSource> | Iterable<BucketSource>;

export class GenerationFiller {
  readonly #generation: Generation;
  readonly #layout: BlockLayout;
  readonly #signal: AbortSignal;
  readonly #accounting: Accounting = new Accounting(0, 0);
  readonly #pacer: Pacer = new Pacer();
  #lastMain = -1;
  #lastSub = -1;

  constructor(generation: Generation, signal: AbortSignal) {
    this.#generation = generation;
    this.#layout = new BlockLayout(generation);
    this.#signal = signal;
  }

  async importFile(path: string): Promise<void> {
    using file = NODE_FILE_SYSTEM.open(path, 'read');
    const reader = new BboltReader(file);
    await this.importBuckets(bucketsOf(reader, reader.bucketNames()));
  }

  /** Completes a generation whose revisions were added one by one. */
  importSmallBuckets(reader: BboltReader): Promise<void> {
    return this.importBuckets(
      bucketsOf(
        reader,
        META_BUCKETS.map((name) => utf8Bytes(name)),
      ),
    );
  }

  /** Buckets that etcd 3.7 does not have are left out: nothing would ever read them. */
  async importBuckets(buckets: BucketSources): Promise<void> {
    const scratch = new MetaKeyScratch();
    for await (const { name, batches } of buckets) {
      const text = utf8Text(name);
      const bucket = META_BUCKETS.find((known) => known === text);
      if (bucket === undefined && text !== 'key') continue;
      for await (const batch of batches) {
        if (bucket === undefined) for (const pair of batch) this.addRevision(pair);
        else {
          for (const [key, value] of batch) {
            this.#accounting.addRecord(key.length, value.length);
            this.#generation.putMeta(scratch.encode(bucket, key), value);
          }
        }
        await this.endSlice();
      }
    }
    this.#generation.putMeta(STAT_KEY, this.#accounting.settle());
    this.#layout.write();
  }

  /** The pair is input from a file or from a peer, so it is validated. */
  addRevision(pair: Pair): void {
    const key = pair[0];
    if (!isRevisionKey(key)) throw new GenerationBuildError('a revision is malformed');
    const main = mainOf(key);
    const sub = subOf(key);
    if (!isBefore(this.#lastMain, this.#lastSub, main, sub)) {
      throw new GenerationBuildError('the revisions are out of order');
    }
    this.#lastMain = main;
    this.#lastSub = sub;
    this.#accounting.addRecord(key.length, pair[1].length);
    this.#layout.append(main, sub, isTombstoneKey(key), pair[1]);
  }

  /** Writes what was added, and waits until the generation can take more. */
  async endSlice(): Promise<void> {
    this.#layout.write();
    await this.#pacer.pauseFor(this.#generation);
    this.#signal.throwIfAborted();
  }

  /** Copies a live generation's revisions, then those written meanwhile, until few remain. */
  async copyRevisions(source: Generation, first: Revision): Promise<void> {
    const checkRoom = roomCheck(
      this.#generation.path,
      'defragmentation needs room for a second copy of the data in use',
    );
    for (let round = 0, slices = 0; round < COPY_ROUNDS_MAX && slices !== 1; round++) {
      const from = round === 0 ? first : endOf(this.#layout);
      const stream = source.openRevisions(from);
      try {
        slices = 0;
        for (let finished = false; !finished; slices++) {
          const batch = stream.nextNow(VIEW_ROWS);
          finished = batch.finished;
          this.#copyRows(batch.rows, from);
          await this.endSlice();
          checkRoom();
        }
      } finally {
        await stream.close();
      }
    }
    this.#generation.putMeta(STAT_KEY, this.#accounting.settle());
    this.#layout.write();
  }

  #copyRows(rows: readonly Uint8Array[], from: Revision): void {
    const spent: Uint8Array[] = [];
    for (let i = 0; i < rows.length; i += 2) {
      if (isBlockKey(at(rows, i))) {
        const block = new Block(at(rows, i + 1));
        this.#layout.appendBlock(block, block.firstFrom(from.main, from.sub));
        spent.push(block.bytes);
      } else {
        this.addRevision([at(rows, i), at(rows, i + 1)]);
      }
    }
    freeBuffers(spent);
  }
}

function bucketsOf(reader: BboltReader, names: readonly Uint8Array[]): BucketSource[] {
  return names.map((name) => ({ name, batches: reader.batches(name, VIEW_ROWS, SLICE_BYTES) }));
}
