// A ring buffer of recently written values. As separate objects, they would live just long enough
// to be promoted to V8's old generation and remain garbage until a full collection. A preallocated
// buffer creates no garbage.
//
//   buffer:  [ value 8 | value 9 | .. | rest of value 4 | value 5 | .. | value 7 | unused ]
//            0                        next                                       length
//
// A place is a cumulative byte offset, so it alone shows whether the value was overwritten.

import { copyToSlab } from '../../lib/base/slab.ts';

/** The place of a value that is not here. */
export const NO_PLACE: number = Number.NEGATIVE_INFINITY;

export class WrittenValues {
  readonly #buffer: Uint8Array;
  /** Cumulative bytes used. The buffer holds the most recent of them. */
  #end = 0;

  /** The memory becomes resident only when written. */
  constructor(sizeBytes: number) {
    this.#buffer = new Uint8Array(sizeBytes);
  }

  /**
   * Copies a value and returns its place; NO_PLACE for one that would take more than half of the
   * buffer.
   */
  add(value: Uint8Array): number {
    const size = this.#buffer.length;
    if (value.length * 2 > size) return NO_PLACE;
    let at = this.#end % size;
    if (at + value.length > size) {
      this.#end += size - at;
      at = 0;
    }
    const place = this.#end;
    this.#buffer.set(value, at);
    this.#end = place + value.length;
    return place;
  }

  /** A copy of the value at `place`, or undefined if it was overwritten. */
  copy(place: number, sizeBytes: number): Uint8Array | undefined {
    const size = this.#buffer.length;
    if (place < this.#end - size) return undefined;
    const at = place % size;
    return copyToSlab(this.#buffer.subarray(at, at + sizeBytes));
  }
}
