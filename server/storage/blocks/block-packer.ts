// Packs ascending records into blocks; block.ts describes their format.

import { crc32c } from '../../../lib/base/crc32c.ts';
import { TOMBSTONE_KEY_BYTES, writeRevisionKey } from '../../../lib/base/revision-key.ts';
import { Block, END_BYTES, TRAILER_BYTES } from './block.ts';
import { BLOCK_BYTES_MAX, SMALL_BLOCK_BYTES } from './limits.ts';

/** This many records amortize the call, so such a block ends at half that size. */
const BLOCK_RECORDS_ENOUGH = 16;

export class BlockPacker {
  readonly #emit: (block: Block) => void;
  readonly #ends: number[] = [];
  #bytes: Uint8Array = new Uint8Array(BLOCK_BYTES_MAX);
  #view: DataView = new DataView(this.#bytes.buffer);
  #count = 0;
  #at = 0;

  /** A block given to `emit` is valid only during that call. */
  constructor(emit: (block: Block) => void) {
    this.#emit = emit;
  }

  add(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    const neededBytes = TOMBSTONE_KEY_BYTES + value.length + END_BYTES + TRAILER_BYTES;
    const bytesMax = this.#count < BLOCK_RECORDS_ENOUGH ? BLOCK_BYTES_MAX : BLOCK_BYTES_MAX / 2;
    if (this.#at + this.#count * END_BYTES + neededBytes > bytesMax) this.flush();
    if (neededBytes > this.#bytes.length) {
      this.#bytes = new Uint8Array(neededBytes);
      this.#view = new DataView(this.#bytes.buffer);
    }
    const valueAt = writeRevisionKey(this.#view, this.#at, main, sub, tombstone);
    this.#bytes.set(value, valueAt);
    this.#at = valueAt + value.length;
    this.#ends[this.#count++] = 2 * this.#at + (tombstone ? 1 : 0);
  }

  addRecordOf(block: Block, i: number): void {
    this.add(block.main(i), block.sub(i), block.isTombstone(i), block.value(i));
  }

  /** Adds the records from `first` on. A whole block that is not small is emitted as it is. */
  addBlock(block: Block, first: number): void {
    if (first === 0 && block.payloadBytes >= SMALL_BLOCK_BYTES) {
      this.flush();
      this.#emit(block);
      return;
    }
    for (let i = first; i < block.count; i++) this.addRecordOf(block, i);
  }

  /** Ends the current block, if it has records. */
  flush(): void {
    const count = this.#count;
    if (count === 0) return;
    let at = this.#at;
    const crc = crc32c(0, this.#bytes, 0, at);
    for (let i = 0; i < count; i++, at += END_BYTES) {
      this.#view.setUint32(at, this.#ends[i] as number);
    }
    this.#view.setUint32(at, crc);
    this.#view.setUint32(at + 4, count);
    this.#count = 0;
    this.#at = 0;
    this.#emit(new Block(this.#bytes.subarray(0, at + TRAILER_BYTES)));
  }
}
