// Represents watched keys as strings with one character per byte. A string has 16 bytes of
// overhead, against about 200 for a Uint8Array, and sorts in byte order.

/** Bytes converted by one call, whose arguments have to fit on the stack. */
const CHUNK = 4096;

const FNV_PRIME = 0x01000193;

export function watchedKeyOf(bytes: Uint8Array): string {
  if (bytes.length <= CHUNK) return Reflect.apply(String.fromCharCode, undefined, bytes);
  let key = '';
  for (let at = 0; at < bytes.length; at += CHUNK) {
    key += watchedKeyOf(bytes.subarray(at, at + CHUNK));
  }
  return key;
}

/** Negative, zero or positive as `watched` sorts before, equal to or after `key`. */
export function compareWatched(watched: string, key: Uint8Array): number {
  const length = Math.min(watched.length, key.length);
  for (let i = 0; i < length; i++) {
    const difference = watched.charCodeAt(i) - (key[i] as number);
    if (difference !== 0) return difference;
  }
  return watched.length - key.length;
}

/** FNV-1a from `seed` on, cut to 30 bits so that it stays a small integer. */
export function hashBytes(key: Uint8Array, seed: number): number {
  let hash = seed;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ (key[i] as number), FNV_PRIME);
  return hash >>> 2;
}

/** Equals `hashBytes` of the key's bytes. */
export function hashWatched(key: string, seed: number): number {
  let hash = seed;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), FNV_PRIME);
  return hash >>> 2;
}
