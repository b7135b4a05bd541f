// Allocates small byte strings cheaply. In V8 every `new Uint8Array(n)` over 64 bytes allocates and
// registers a buffer of its own, which costs ten times the encoding of a typical message; a view of
// a shared buffer does not.
import { SLAB_BYTES } from './limits.ts';

/** Larger byte strings get a buffer of their own, so that at most a quarter of a slab is wasted. */
const PIECE_BYTES_MAX = SLAB_BYTES / 4;

let slab = new ArrayBuffer(SLAB_BYTES);
let used = 0;

/**
 * Returns `sizeBytes` zero bytes, which may share their ArrayBuffer: never transfer or detach it,
 * and never use `.buffer` without `.byteOffset`. Copy long-lived data, such as an index key, with
 * `slice`, because a live view retains its whole slab.
 */
export function allocateBytes(sizeBytes: number): Uint8Array {
  if (sizeBytes > PIECE_BYTES_MAX) return new Uint8Array(sizeBytes);
  if (used + sizeBytes > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    used = 0;
  }
  const bytes = new Uint8Array(slab, used, sizeBytes);
  used += sizeBytes;
  return bytes;
}

/** Makes a short-lived copy with `allocateBytes`. */
export function copyToSlab(bytes: Uint8Array): Uint8Array {
  const copy = allocateBytes(bytes.length);
  copy.set(bytes);
  return copy;
}
