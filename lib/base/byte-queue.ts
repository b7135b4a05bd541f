// A queue of bytes in one buffer that doubles, so that a million pieces of one byte cost a few
// megabytes and not a million objects.

import { EMPTY_BYTES } from './bytes.ts';

const CAPACITY_MIN = 256;

export class ByteQueue {
  #buffer: Uint8Array = EMPTY_BYTES;
  #from = 0;
  #to = 0;

  get sizeBytes(): number {
    return this.#to - this.#from;
  }

  /** Adds a copy of `bytes`. */
  push(bytes: Uint8Array): void {
    if (this.#to + bytes.length > this.#buffer.length) this.#makeRoom(bytes.length);
    this.#buffer.set(bytes, this.#to);
    this.#to += bytes.length;
  }

  /** A view of all queued bytes, valid until the next `push`. */
  view(): Uint8Array {
    return this.#buffer.subarray(this.#from, this.#to);
  }

  /** Removes up to `sizeBytes` bytes from the front. */
  drop(sizeBytes: number): void {
    this.#from += sizeBytes;
    if (this.#from >= this.#to) this.clear();
  }

  clear(): void {
    this.#buffer = EMPTY_BYTES;
    this.#from = 0;
    this.#to = 0;
  }

  #makeRoom(sizeBytes: number): void {
    const waiting = this.view();
    const neededBytes = waiting.length + sizeBytes;
    // Compacting in place is worthwhile if it leaves at least half of the buffer free.
    if (2 * neededBytes <= this.#buffer.length) {
      this.#buffer.copyWithin(0, this.#from, this.#to);
    } else {
      const larger = new Uint8Array(Math.max(CAPACITY_MIN, 2 * neededBytes));
      larger.set(waiting);
      this.#buffer = larger;
    }
    this.#from = 0;
    this.#to = waiting.length;
  }
}
