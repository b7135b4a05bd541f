// The layout of format 3: revisions in blocks, each under the key of its last record, and the pages
// of their directory in the meta column.

import { at } from '../../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import {
  isBlockKey,
  type Revision,
  RevisionKeyScratch,
} from '../../../../lib/base/revision-key.ts';
import { noteBuffers } from '../../../../lib/process/garbage.ts';
import { Block, type BlockEntry, spans } from '../../blocks/block.ts';
import { BlockDirectory, type DirectoryPage } from '../../blocks/block-directory.ts';
import { BlockPacker } from '../../blocks/block-packer.ts';
import { BLOCK_BYTES_MAX, SMALL_BLOCK_BYTES } from '../../blocks/limits.ts';
import { StoreOpenError } from '../errors.ts';
import type { Generation } from '../generations/generation.ts';
import { READ_BLOCKS_MAX } from '../limits.ts';
import { directoryKey } from '../own-keys.ts';
import { BlockReader, readBlocks } from './block-reader.ts';
import { endOf, type Layout, type RecordName, type ScanRange } from './layout.ts';
import { RevisionSet } from './revision-set.ts';

export class BlockLayout implements Layout {
  readonly generation: Generation;
  readonly directory: BlockDirectory;
  readonly #reader: BlockReader;
  readonly #packer: BlockPacker;
  readonly #key: RevisionKeyScratch = new RevisionKeyScratch();

  /** For an empty generation; otherwise use `load`. */
  constructor(generation: Generation, directory: BlockDirectory = new BlockDirectory([])) {
    this.generation = generation;
    this.directory = directory;
    this.#reader = new BlockReader(generation, this.directory);
    this.#packer = new BlockPacker((block) => this.directory.append(this.#put(block)));
  }

  /** Completes the saved pages with the blocks that follow them. Throws StoreOpenError. */
  static async load(generation: Generation, pages: readonly DirectoryPage[]): Promise<BlockLayout> {
    const layout = new BlockLayout(generation, new BlockDirectory(pages));
    await generation.openRevisions(endOf(layout)).drain((key, value) => {
      if (!isBlockKey(key)) {
        throw new StoreOpenError(
          'unreadable',
          `the store in ${generation.path} is not one of etcd's`,
        );
      }
      layout.directory.append(new Block(value).entry());
    });
    return layout;
  }

  first(): Revision {
    const entry = this.directory.from(0, 0);
    return { main: entry?.firstMain ?? 0, sub: entry?.firstSub ?? 0 };
  }

  last(): Revision | undefined {
    const { last } = this.directory;
    return last && { main: last.lastMain, sub: last.lastSub };
  }

  get(main: number, sub: number, tombstone: boolean): Uint8Array | undefined {
    return this.#reader.get(main, sub, tombstone);
  }

  getMany(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number,
  ): (Uint8Array | undefined)[] {
    return this.#reader.getMany(mains, subs, bytesMax);
  }

  scan(range: ScanRange): RevisionRecord[] {
    return this.#reader.scan(range);
  }

  remove(names: readonly RecordName[]): void {
    if (names.length === 0) return;
    const removed = new RevisionSet();
    for (const { main, sub, tombstone } of names) removed.add(main, sub, tombstone);
    const blocks: Block[] = [];
    const packer = new BlockPacker(({ bytes }) => blocks.push(new Block(bytes.slice())));
    for (const run of this.#runsOf(names)) {
      for (const block of readBlocks(this.generation, run)) {
        for (let i = 0; i < block.count; i++) {
          if (removed.has(block.main(i), block.sub(i), block.isTombstone(i))) continue;
          packer.addRecordOf(block, i);
        }
      }
      packer.flush();
      this.replace(run, blocks.splice(0));
    }
  }

  /** Replaces adjacent blocks with blocks of their surviving records. */
  replace(removed: readonly BlockEntry[], blocks: readonly Block[]): void {
    this.#reader.forget();
    for (const { lastMain, lastSub } of removed) {
      this.generation.deleteRevision(this.#key.encodeBlock(lastMain, lastSub));
    }
    const added = blocks.map((block) => this.#put(block));
    this.directory.replace(removed, added);
  }

  append(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.#packer.add(main, sub, tombstone, value);
  }

  /** Appends the records of a block from `first` on. */
  appendBlock(block: Block, first: number): void {
    this.#packer.addBlock(block, first);
  }

  write(): void {
    this.#packer.flush();
    this.directory.saveChanges(this.#savePage);
    this.generation.write();
  }

  readonly #savePage = ({ id, entries }: DirectoryPage): void => {
    if (entries.length === 0) this.generation.deleteMeta(directoryKey(id));
    else this.generation.putMeta(directoryKey(id), entries.bytes);
  };

  #put(block: Block): BlockEntry {
    const entry = block.entry();
    noteBuffers(entry.payloadBytes);
    this.generation.putRevision(this.#key.encodeBlock(entry.lastMain, entry.lastSub), block.bytes);
    return entry;
  }

  /** The blocks of some records, in runs of neighbours. A small block before a run joins it. */
  #runsOf(names: readonly RecordName[]): BlockEntry[][] {
    const runs: BlockEntry[][] = [];
    let last: BlockEntry | undefined;
    for (const { main, sub } of names.toSorted((a, b) => a.main - b.main || a.sub - b.sub)) {
      if (last !== undefined && spans(last, main, sub)) continue;
      const entry = this.directory.from(main, sub);
      if (entry === undefined || !spans(entry, main, sub)) continue;
      const before = this.directory.before(entry);
      if (before === undefined) runs.push([]);
      else if (last === undefined || !spans(last, before.lastMain, before.lastSub)) {
        runs.push(before.payloadBytes < SMALL_BLOCK_BYTES ? [before] : []);
      } else if (
        at(runs, runs.length - 1).length >= READ_BLOCKS_MAX ||
        before.payloadBytes > BLOCK_BYTES_MAX
      ) {
        runs.push([]);
      }
      at(runs, runs.length - 1).push(entry);
      last = entry;
    }
    return runs;
  }
}
