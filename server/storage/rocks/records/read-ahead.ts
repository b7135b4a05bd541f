// Decides when to read blocks ahead. RocksDB disables the system's read-ahead, so a cold scan would
// wait for the disk at every block.

import { type BlockEntry, spans } from '../../blocks/block.ts';
import type { BlockDirectory } from '../../blocks/block-directory.ts';
import type { Generation } from '../generations/generation.ts';
import {
  COLD_BLOCK_MS,
  COLD_RUN_BYTES,
  READ_AHEAD_BLOCKS_MAX,
  READ_AHEAD_BYTES,
} from '../limits.ts';

type Preloader = Pick<Generation, 'preload'>;

export class ReadAhead {
  readonly #directory: BlockDirectory;
  readonly #generation: Preloader;
  #lastRead: BlockEntry | undefined = undefined;
  #lastPreloaded: BlockEntry | undefined = undefined;
  /** Preloaded and not yet read. */
  #aheadBytes = 0;
  /** Bytes that may still be preloaded without another slow read. */
  #creditBytes = 0;

  constructor(directory: BlockDirectory, generation: Preloader) {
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
    else if (tookMs > entries.length * COLD_BLOCK_MS) this.#creditBytes = COLD_RUN_BYTES;
    if (this.#creditBytes > 0 && this.#aheadBytes < 2 * READ_AHEAD_BYTES)
      this.#preloadAfter(this.#lastPreloaded ?? last);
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
