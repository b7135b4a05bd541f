// Writes the gRPC message prefix, which in-process calls expect too. Prefix and message share one
// view, so nothing is copied.

/** A flag and the length. */
export const PREFIX_BYTES = 5;

/** Fills in the prefix for which the reader has left room. */
export function withPrefix(framed: Uint8Array): Uint8Array {
  const sizeBytes = framed.length - PREFIX_BYTES;
  framed[0] = 0;
  framed[1] = sizeBytes >>> 24;
  framed[2] = sizeBytes >>> 16;
  framed[3] = sizeBytes >>> 8;
  framed[4] = sizeBytes;
  return framed;
}
