// Decides when to read blocks ahead. RocksDB disables the system's read-ahead, so a cold scan would
// wait for the disk at every block.

import { type BlockEntry, spans } from '../../blocks/block.ts';
import type { BlockDirectory } from '../../blocks/block-directory.ts';
import type { Generation } from '../generations/generation.ts';

/** A block that takes longer may be from the disk: one in the system's cache takes about 10 us. */
const COLD_BLOCK_MS = 0.05;

/** A walk is preloaded in pieces of this size, two or three of them ahead of its reader. */
const READ_AHEAD_BYTES = 4 * 1024 * 1024;
const READ_AHEAD_BLOCKS_MAX = 1024;

/**
 * Bytes preloaded after one slow read, since preloaded reads do not reveal whether the cache is
 * cold.
 */
const COLD_RUN_BYTES = 64 * 1024 * 1024;

type Preloader = Pick<Generation, 'preload'>;

/**
 * A number that changes when the process has read from a disk. Only Linux counts that reliably, so
 * elsewhere it always changes.
 */
function countDiskReads(): number {
  return process.platform === 'linux' ? process.resourceUsage().fsRead : performance.now();
}

export class ReadAhead {
  readonly #directory: BlockDirectory;
  readonly #generation: Preloader;
  readonly #countDiskReads: () => number;
  #diskReadCount: number;
  #lastRead: BlockEntry | undefined = undefined;
  #lastPreloaded: BlockEntry | undefined = undefined;
  /** Preloaded and not yet read. */
  #aheadBytes = 0;
  /** Bytes that may still be preloaded without another slow read. */
  #creditBytes = 0;

  constructor(
    directory: BlockDirectory,
    generation: Preloader,
    diskReads: () => number = countDiskReads,
  ) {
    this.#countDiskReads = diskReads;
    this.#diskReadCount = diskReads();
    this.#directory = directory;
    this.#generation = generation;
  }

  /** These blocks were read together. */
  note(entries: readonly BlockEntry[], tookMs: number): void {
    const [first, last] = [entries[0], entries.at(-1)];
    if (first === undefined || last === undefined) return;
    const isWalk = this.#follows(first);
    this.#lastRead = last;
    for (const { payloadBytes } of entries) this.#aheadBytes -= payloadBytes;
    if (!isWalk || this.#aheadBytes <= 0) {
      this.#aheadBytes = 0;
      this.#lastPreloaded = last;
    }
    if (!isWalk) this.#creditBytes = 0;
    else if (this.#wasCold(entries.length, tookMs)) this.#creditBytes = COLD_RUN_BYTES;
    if (this.#creditBytes > 0 && this.#aheadBytes < 2 * READ_AHEAD_BYTES)
      this.#preloadAfter(this.#lastPreloaded ?? last);
  }

  /**
   * A collection or a busy processor also makes a read slow, and preloading cached blocks would
   * double the work of the walk.
   */
  #wasCold(blockCount: number, tookMs: number): boolean {
    if (tookMs <= blockCount * COLD_BLOCK_MS) return false;
    const before = this.#diskReadCount;
    this.#diskReadCount = this.#countDiskReads();
    return this.#diskReadCount !== before;
  }

  #follows(entry: BlockEntry): boolean {
    if (this.#lastRead === undefined) return false;
    const { lastMain, lastSub } = this.#lastRead;
    return (
      spans(entry, lastMain, lastSub) ||
      this.#directory.from(lastMain, lastSub + 1)?.crc === entry.crc
    );
  }

  #preloadAfter({ lastMain, lastSub }: BlockEntry): void {
    let first: BlockEntry | undefined;
    let count = 0;
    let blockBytes = 0;
    let sizeBytes = 0;
    this.#directory.walk(lastMain, lastSub + 1, (entry) => {
      first ??= entry;
      this.#lastPreloaded = entry;
      count++;
      blockBytes = Math.max(blockBytes, entry.payloadBytes);
      sizeBytes += entry.payloadBytes;
      return sizeBytes < READ_AHEAD_BYTES && count < READ_AHEAD_BLOCKS_MAX;
    });
    this.#aheadBytes += sizeBytes;
    this.#creditBytes -= sizeBytes;
    if (first !== undefined)
      this.#generation.preload(first.lastMain, first.lastSub, count, blockBytes);
  }
}
