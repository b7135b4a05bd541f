// Assembles one write to a stream. Frames are copied into one buffer, but large data is inserted by
// reference. Copying it would make a leader allocate twice the log's size off-heap during a
// catch-up, causing four full collections a second of 10 to 20 ms each.

import { broken } from '../../../lib/base/assert.ts';

/** A frame's size inside and outside the buffer. */
export interface FrameSize {
  copiedBytes: number;
  insertedBytes: number;
}

export class FrameOutput {
  /** Frames are written here, from `offset` on. */
  readonly bytes: Uint8Array;
  offset: number;
  readonly #pieces: Uint8Array[] = [];
  #pieceStart = 0;

  /** The bytes before `offset` are also part of the write. */
  constructor(bytes: Uint8Array, offset: number) {
    this.bytes = bytes;
    this.offset = offset;
  }

  copy(data: Uint8Array): void {
    this.bytes.set(data, this.offset);
    this.offset += data.length;
  }

  /** Appends `data` by reference. It must not change afterwards. */
  insert(data: Uint8Array): void {
    this.#pieces.push(this.bytes.subarray(this.#pieceStart, this.offset), data);
    this.#pieceStart = this.offset;
  }

  /**
   * All pieces in order, the last with the `trailerBytes` that follow the frames. To be called
   * once.
   */
  finish(trailerBytes: number): readonly Uint8Array[] {
    const end = this.offset + trailerBytes;
    if (end !== this.bytes.length) broken(`frames end at ${this.offset} of ${this.bytes.length}`);
    this.#pieces.push(this.#pieceStart === 0 ? this.bytes : this.bytes.subarray(this.#pieceStart));
    return this.#pieces;
  }
}
