// A short-lived cache of the blocks that a list has partly read. After random updates, the keys of
// a list are scattered over shared blocks, and it would otherwise read a block for each value.

import { assert } from '../../../../lib/base/assert.ts';
import { clearInterval, setInterval } from '../../../../lib/process/real-timers.ts';
import { type Block, type BlockEntry, spans } from '../../blocks/block.ts';

/** How long a block is kept: the time of a 128 MiB list. Slower lists are bound by their client. */
const KEPT_BLOCK_MS = 2000;

/** Old blocks are freed at this interval, for about a millisecond. */
const KEPT_BLOCK_POLL_MS = 50;
const EXPIRED_BLOCKS_MAX = 512;

export interface KeptBlock {
  readonly entry: BlockEntry;
  readonly block: Block;
  readonly readMs: number;
  /** The number of records that have not been read yet. */
  leftCount: number;
  /** True if a returned value is a view of the block, which must then not be freed. */
  isShared: boolean;
}

export class KeptBlocks {
  readonly #bytesMax: number;
  readonly #free: (block: Block) => void;
  /** The blocks by checksum, oldest first. */
  readonly #kept: Map<number, KeptBlock> = new Map();
  #sizeBytes = 0;
  #timer: NodeJS.Timeout | undefined = undefined;

  constructor(bytesMax: number, free: (block: Block) => void) {
    this.#bytesMax = bytesMax;
    this.#free = free;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  find({ crc, lastMain, lastSub }: BlockEntry): KeptBlock | undefined {
    const kept = this.#kept.get(crc | 0);
    return kept !== undefined && spans(kept.entry, lastMain, lastSub) ? kept : undefined;
  }

  /** Keeps the blocks of a read that still have unread records, and frees the others. */
  settle(used: readonly KeptBlock[]): void {
    // A block is listed twice if another with the same checksum came between its records.
    for (const one of new Set(used)) {
      const key = one.entry.crc | 0;
      const known = this.#kept.get(key);
      if (known === undefined && one.leftCount > 0) {
        this.#kept.set(key, one);
        this.#sizeBytes += one.block.bytes.length;
      } else if (known !== one) this.#release(one);
      else if (one.leftCount <= 0) this.#drop(one);
    }
    if (this.#sizeBytes > this.#bytesMax) this.#dropWhile(() => this.#sizeBytes > this.#bytesMax);
    if (this.#sizeBytes > 0) {
      this.#timer ??= setInterval(() => this.expire(performance.now()), KEPT_BLOCK_POLL_MS).unref();
    }
  }

  expire(nowMs: number): void {
    let count = 0;
    this.#dropWhile(({ readMs }) => nowMs - readMs > KEPT_BLOCK_MS && count++ < EXPIRED_BLOCKS_MAX);
    if (this.#kept.size > 0) return;
    assert(this.#sizeBytes === 0, 'no block is counted that is not kept');
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Leaves all blocks to the garbage collector, since freeing thousands would cause a pause. */
  clear(): void {
    if (this.#sizeBytes > 0) this.#kept.clear();
    this.#sizeBytes = 0;
  }

  #dropWhile(isDue: (kept: KeptBlock) => boolean): void {
    for (const kept of this.#kept.values()) {
      if (!isDue(kept)) return;
      this.#drop(kept);
    }
  }

  #drop(kept: KeptBlock): void {
    this.#kept.delete(kept.entry.crc | 0);
    this.#sizeBytes -= kept.block.bytes.length;
    this.#release(kept);
  }

  #release({ block, isShared }: KeptBlock): void {
    if (!isShared) this.#free(block);
  }
}
