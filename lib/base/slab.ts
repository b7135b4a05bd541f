// Allocates small byte strings cheaply. In V8 every `new Uint8Array(n)` over 64 bytes allocates and
// registers a buffer of its own, which costs ten times the encoding of a typical message; a view of
// a shared buffer does not.
import { SLAB_BYTES, SLAB_PIECE_BYTES_MAX } from './limits.ts';

/**
 * Cuts byte strings from shared buffers. A live view retains its whole buffer, so byte strings with
 * different lifetimes belong in different slabs.
 */
export class Slab {
  readonly #bufferBytes: number;
  readonly #pieceBytesMax: number;
  #buffer: ArrayBuffer = new ArrayBuffer(0);
  /** Beyond the end at first: there is no buffer yet. */
  #used: number;

  /** A byte string above `pieceBytesMax` gets a buffer of its own, so that little is wasted. */
  constructor(bufferBytes: number = SLAB_BYTES, pieceBytesMax: number = SLAB_PIECE_BYTES_MAX) {
    this.#bufferBytes = bufferBytes;
    this.#pieceBytesMax = pieceBytesMax;
    this.#used = bufferBytes + 1;
  }

  /** Returns `sizeBytes` zero bytes. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes > this.#pieceBytesMax) return new Uint8Array(sizeBytes);
    if (this.#used + sizeBytes > this.#bufferBytes) {
      this.#buffer = new ArrayBuffer(this.#bufferBytes);
      this.#used = 0;
    }
    const bytes = new Uint8Array(this.#buffer, this.#used, sizeBytes);
    this.#used += sizeBytes;
    return bytes;
  }

  copy(bytes: Uint8Array): Uint8Array {
    const copy = this.take(bytes.length);
    copy.set(bytes);
    return copy;
  }
}

const shared: Slab = new Slab();

/**
 * Returns `sizeBytes` zero bytes, which may share their ArrayBuffer: never transfer or detach it,
 * and never use `.buffer` without `.byteOffset`. Copy long-lived data, such as an index key, with
 * `slice`, because a live view retains its whole slab.
 */
export function allocateBytes(sizeBytes: number): Uint8Array {
  return shared.take(sizeBytes);
}

/** Makes a short-lived copy with `allocateBytes`. */
export function copyToSlab(bytes: Uint8Array): Uint8Array {
  return shared.copy(bytes);
}
