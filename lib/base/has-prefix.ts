// Tests whether a key has a prefix, without allocating a view.

/** Skips the first `offset` bytes. */
export function hasPrefix(bytes: Uint8Array, prefix: Uint8Array, offset: number = 0): boolean {
  if (bytes.length - offset < prefix.length) return false;
  for (let i = 0; i < prefix.length; i++) {
    if (bytes[offset + i] !== prefix[i]) return false;
  }
  return true;
}
