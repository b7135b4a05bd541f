// Compares, joins and prints byte strings. Keys and values are Uint8Array everywhere and are
// ordered byte by byte, never by their text.

/** Shorter byte strings are compared byte by byte, which is faster than creating word views. */
const WORDS_FROM_BYTES = 1024;

/** The empty byte string; shared, because an empty Uint8Array cannot be changed. */
export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Negative, zero or positive as `a` sorts before, equal to or after `b` in unsigned byte order. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = length < WORDS_FROM_BYTES ? 0 : equalWordBytes(a, b, length); i < length; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** How many bytes at the beginning of both are equal, in steps of eight. */
function equalWordBytes(a: Uint8Array, b: Uint8Array, length: number): number {
  const left = new DataView(a.buffer, a.byteOffset, length);
  const right = new DataView(b.buffer, b.byteOffset, length);
  let at = 0;
  for (; at + 8 <= length; at += 8) {
    if (left.getInt32(at, true) !== right.getInt32(at, true)) break;
    if (left.getInt32(at + 4, true) !== right.getInt32(at + 4, true)) break;
  }
  return at;
}

/** True when both hold the same bytes. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) {
    if (a[i] !== b[i]) return false;
  }
  return true;
}

/**
 * Copies the bytes into new memory. Sockets and files yield Buffers, whose `slice` shares memory:
 * it would retain the whole Buffer, or change when the Buffer is reused.
 */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

/** One byte string holding all parts in order. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let sizeBytes = 0;
  for (const part of parts) sizeBytes += part.length;
  const joined = new Uint8Array(sizeBytes);
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/** UTF-8 bytes of a text. */
export function utf8Bytes(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Text of UTF-8 bytes; bytes that are not UTF-8 become U+FFFD. */
export function utf8Text(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Text of UTF-8 bytes, with any byte order mark, or undefined when they are not UTF-8. */
export function maybeUtf8Text(bytes: Uint8Array): string | undefined {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Smallest key after every key that starts with `prefix`; "\0" (no upper bound) when all bytes are
 * 0xff. etcd: clientv3 GetPrefixRangeEnd.
 */
export function prefixRangeEnd(prefix: Uint8Array): Uint8Array {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const byte = prefix[i] as number;
    if (byte < 0xff) {
      // Not slice(): on a Buffer it returns a view, and the caller's prefix would change.
      const end = new Uint8Array(prefix.subarray(0, i + 1));
      end[i] = byte + 1;
      return end;
    }
  }
  return new Uint8Array([0]);
}

/** 16 hexadecimal digits, so that file names sort numerically. */
export function hex16(value: number): string {
  return value.toString(16).padStart(16, '0');
}

/** The numbers that the groups of `pattern` find in such a name. None unless all are safe. */
export function hexNumbersIn(name: string, pattern: RegExp): number[] {
  const [, ...groups] = pattern.exec(name) ?? [];
  const numbers = groups.map((digits) => Number.parseInt(digits, 16));
  return numbers.every(Number.isSafeInteger) ? numbers : [];
}

/** Encodes the value as eight big-endian bytes. */
export function uint64Bytes(value: bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, value);
  return bytes;
}

/** Four bytes, little endian. */
export function writeWord(bytes: Uint8Array, at: number, word: number): void {
  bytes[at] = word;
  bytes[at + 1] = word >>> 8;
  bytes[at + 2] = word >>> 16;
  bytes[at + 3] = word >>> 24;
}

export function readWord(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24)) >>>
    0
  );
}
