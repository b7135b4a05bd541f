// Packs many keys into few objects. A million surviving small arrays would make young-generation
// collections too slow.

import { concatBytes } from '../../lib/base/bytes.ts';

/** Keys that share one buffer: few enough to be copied in a step, however long they are. */
const PACKED_BLOCK_KEYS = 128;

interface Block {
  readonly bytes: Uint8Array;
  /** Where each key begins, and where the last one ends. */
  readonly offsets: Uint32Array;
}

export class PackedKeys {
  readonly #blocks: Block[] = [];
  /** Keys after the last full block. */
  #loose: Uint8Array[] = [];

  get length(): number {
    return this.#blocks.length * PACKED_BLOCK_KEYS + this.#loose.length;
  }

  push(key: Uint8Array): void {
    if (this.#loose.push(key) < PACKED_BLOCK_KEYS) return;
    const offsets = new Uint32Array(PACKED_BLOCK_KEYS + 1);
    this.#loose.forEach(({ length }, i) => {
      offsets[i + 1] = (offsets[i] as number) + length;
    });
    this.#blocks.push({ bytes: concatBytes(this.#loose), offsets });
    this.#loose = [];
  }

  /** `row` is below `length`. */
  at(row: number): Uint8Array {
    const block = this.#blocks[Math.floor(row / PACKED_BLOCK_KEYS)];
    const i = row % PACKED_BLOCK_KEYS;
    if (block === undefined) return this.#loose[i] as Uint8Array;
    return block.bytes.subarray(block.offsets[i], block.offsets[i + 1]);
  }
}
