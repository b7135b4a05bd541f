// Reads records out of the blocks of a generation.

import { at } from '../../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { STORE_READ_BYTES } from '../../../../lib/base/limits.ts';
import { memoryBudgetOf } from '../../../../lib/base/memory-budget.ts';
import { RevisionKeyScratch } from '../../../../lib/base/revision-key.ts';
import { Slab } from '../../../../lib/base/slab.ts';
import { noteBuffers } from '../../../../lib/process/garbage.ts';
import { processBudget } from '../../../../lib/process/memory-tuning.ts';
import { Block, type BlockEntry, spans } from '../../blocks/block.ts';
import type { BlockDirectory } from '../../blocks/block-directory.ts';
import { StoreFatalError } from '../errors.ts';
import { freeBuffers } from '../free-buffers.ts';
import type { Generation } from '../generations/generation.ts';
import { READ_BLOCKS_MAX } from '../limits.ts';
import { type KeptBlock, KeptBlocks } from './kept-blocks.ts';
import type { ScanRange } from './layout.ts';
import { ReadAhead } from './read-ahead.ts';

/** Adjacent records of a list are not copied if they fill this part of their block, or more. */
const DENSE_BLOCK_FACTOR = 8;

/** The most memory for blocks kept for lists, unless the ceiling of loaded values is lower. */
const KEPT_BLOCKS_BYTES_MAX = 128 * 1024 * 1024;

/** Blocks that are freed together: one call costs as much as a read. */
const FREED_BLOCKS_MIN = 16;

const keyPool: RevisionKeyScratch[] = [];

/** Throws StoreFatalError for a block that is missing. */
export function readBlocks(generation: Generation, entries: readonly BlockEntry[]): Block[] {
  if (entries.length === 0) return [];
  while (keyPool.length < entries.length) keyPool.push(new RevisionKeyScratch());
  const keys = entries.map((entry, i) => at(keyPool, i).encodeBlock(entry.lastMain, entry.lastSub));
  return generation.getMany(keys).map((bytes, i) => {
    noteBuffers(bytes?.length ?? 0);
    if (bytes !== undefined) return new Block(bytes);
    const { lastMain } = at(entries, i);
    throw new StoreFatalError(`cannot read ${generation.path}: revision ${lastMain} is missing`);
  });
}

/** A block, and the positions in a request of the records that are wanted from it. */
interface Wanted {
  readonly entry: BlockEntry;
  readonly places: number[];
}

interface ManyRequest {
  readonly mains: ArrayLike<number>;
  readonly subs: ArrayLike<number>;
  readonly values: (Uint8Array | undefined)[];
  /** The request uses at least half of the records of its blocks. */
  readonly isDense: boolean;
  /** The positions of the values that must be copied out of their blocks. */
  readonly copied: number[];
}

/** Sets the values at the given positions of a request to views of a block. */
function takeValues(kept: KeptBlock, places: readonly number[], request: ManyRequest): KeptBlock {
  const { mains, subs, values } = request;
  const { block } = kept;
  let usedBytes = 0;
  let isRun = request.isDense;
  let i = -1;
  for (const place of places) {
    const next = i + 1;
    i = block.indexOf(mains[place] as number, subs[place] as number, false, next);
    if (usedBytes > 0 && i !== next) isRun = false;
    if (i < 0) continue;
    values[place] = block.value(i);
    usedBytes += block.start(i + 1) - block.start(i);
  }
  kept.leftCount -= places.length;
  // A view would keep the unused rest of the block in memory. And the blocks of scattered reads are
  // kept for seconds, after which only a full collection frees one that has views.
  const isScattered = places.length === 1 && block.count > 1;
  const isMostlyUsed = (isRun ? DENSE_BLOCK_FACTOR : 2) * usedBytes >= block.payloadBytes;
  if (isMostlyUsed && !isScattered) kept.isShared = true;
  else for (const place of places) request.copied.push(place);
  return kept;
}

/** A few copies share a buffer, since an allocation costs more than copying a few kilobytes. */
function copyValues({ values, copied }: ManyRequest): void {
  for (let first = 0; first < copied.length; first += DENSE_BLOCK_FACTOR) {
    const places = copied.slice(first, first + DENSE_BLOCK_FACTOR);
    const sizeBytes = places.reduce((sum, place) => sum + (values[place]?.length ?? 0), 0);
    const { buffer } = Buffer.allocUnsafeSlow(sizeBytes);
    noteBuffers(sizeBytes);
    let offset = 0;
    for (const place of places) {
      const value = values[place];
      if (value === undefined) continue;
      const copy = new Uint8Array(buffer, offset, value.length);
      copy.set(value);
      values[place] = copy;
      offset += value.length;
    }
  }
}

export class BlockReader {
  readonly #generation: Generation;
  readonly #directory: BlockDirectory;
  readonly #readAhead: ReadAhead;
  /** The block of the last single read: the next one often asks for a neighbour. */
  #recent: { readonly entry: BlockEntry; readonly block: Block } | undefined = undefined;
  readonly #kept: KeptBlocks = new KeptBlocks(
    Math.min(KEPT_BLOCKS_BYTES_MAX, (processBudget() ?? memoryBudgetOf(0)).loadedBytes),
    (block) => this.#free(block),
  );
  /** For the values of single reads, which leave the value cache in the same order. */
  readonly #slab: Slab = new Slab();
  /** Bytes of blocks that nothing refers to. */
  #spent: Uint8Array[] = [];

  constructor(generation: Generation, directory: BlockDirectory) {
    this.#generation = generation;
    this.#directory = directory;
    this.#readAhead = new ReadAhead(directory, generation);
  }

  /** To be called when a block changes. */
  forget(): void {
    this.#kept.clear();
    this.#forgetRecent();
  }

  #forgetRecent(): void {
    if (this.#recent !== undefined) this.#free(this.#recent.block);
    this.#recent = undefined;
  }

  get(main: number, sub: number, tombstone: boolean): Uint8Array | undefined {
    if (this.#recent === undefined || !spans(this.#recent.entry, main, sub)) {
      const entry = this.#directory.from(main, sub);
      if (entry === undefined) return undefined;
      const block = at(readBlocks(this.#generation, [entry]), 0);
      if (block.count === 1)
        return block.indexOf(main, sub, tombstone) < 0 ? undefined : block.value(0);
      this.#forgetRecent();
      this.#recent = { entry, block };
    }
    const { block } = this.#recent;
    const i = block.indexOf(main, sub, tombstone);
    return i < 0 ? undefined : this.#slab.copy(block.value(i));
  }

  getMany(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number,
  ): (Uint8Array | undefined)[] {
    if (mains.length === 1) return [this.get(at(mains, 0), at(subs, 0), false)];
    const wanted: Wanted[] = [];
    const count = this.#group(mains, subs, bytesMax, wanted);
    const values = new Array<Uint8Array | undefined>(count).fill(undefined);
    const isDense = 2 * count >= wanted.reduce((sum, { entry }) => sum + entry.count, 0);
    const request = { mains, subs, values, isDense, copied: [] };
    const used: KeptBlock[] = [];
    const missing: Wanted[] = [];
    for (const one of wanted) {
      const kept = this.#kept.find(one.entry);
      if (kept === undefined) missing.push(one);
      else used.push(takeValues(kept, one.places, request));
    }
    const readMs = performance.now();
    for (let first = 0; first < missing.length; first += READ_BLOCKS_MAX) {
      const entries = missing.slice(first, first + READ_BLOCKS_MAX).map(({ entry }) => entry);
      for (const [n, block] of this.#read(entries).entries()) {
        const { entry, places } = at(missing, first + n);
        const read = { entry, block, readMs, leftCount: block.count, isShared: false };
        used.push(takeValues(read, places, request));
      }
    }
    copyValues(request);
    this.#kept.settle(used);
    return values;
  }

  scan({ fromMain, fromSub, toMain, limit }: ScanRange): RevisionRecord[] {
    const records: RevisionRecord[] = [];
    let [main, sub] = [fromMain, fromSub];
    let sizeBytes = 0;
    while (records.length < limit) {
      const entries: BlockEntry[] = [];
      let count = records.length;
      let plannedBytes = sizeBytes;
      this.#directory.walk(main, sub, (entry) => {
        if (entry.firstMain > toMain) return false;
        count += entry.count;
        plannedBytes += entry.payloadBytes;
        return (
          entries.push(entry) < READ_BLOCKS_MAX && count < limit && plannedBytes < STORE_READ_BYTES
        );
      });
      const last = entries.at(-1);
      if (last === undefined) break;
      for (const [n, block] of this.#read(entries).entries()) {
        for (let i = n === 0 ? block.firstFrom(main, sub) : 0; i < block.count; i++) {
          const record = block.record(i);
          if (record.main > toMain || records.push(record) === limit) return records;
          sizeBytes += record.value.length;
          if (sizeBytes >= STORE_READ_BYTES) return records;
        }
      }
      [main, sub] = [last.lastMain, last.lastSub + 1];
    }
    return records;
  }

  #read(entries: readonly BlockEntry[]): Block[] {
    const startMs = performance.now();
    const blocks = readBlocks(this.#generation, entries);
    this.#readAhead.note(entries, performance.now() - startMs);
    return blocks;
  }

  /** Groups the revisions of a request by block, up to `bytesMax`. Returns how many it took. */
  #group(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number,
    wanted: Wanted[],
  ): number {
    let sizeBytes = 0;
    // Blocks with equal checksums displace each other, and are read twice at worst.
    const byChecksum = new Map<number, Wanted>();
    let current: Wanted | undefined;
    for (let place = 0; place < mains.length; place++) {
      const main = mains[place] as number;
      const sub = subs[place] as number;
      if (current === undefined || !spans(current.entry, main, sub)) {
        const entry = this.#directory.from(main, sub);
        if (entry === undefined) continue;
        current = byChecksum.get(entry.crc | 0);
        if (current === undefined || !spans(current.entry, main, sub)) {
          if (sizeBytes >= bytesMax) return place;
          sizeBytes += entry.payloadBytes;
          current = { entry, places: [] };
          byChecksum.set(entry.crc | 0, current);
          wanted.push(current);
        }
      }
      current.places.push(place);
    }
    return mains.length;
  }

  #free({ bytes }: Block): void {
    if (this.#spent.push(bytes) < FREED_BLOCKS_MIN) return;
    freeBuffers(this.#spent);
    this.#spent = [];
  }
}
