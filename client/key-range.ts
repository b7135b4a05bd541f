// Converts options into a key range: one key, an interval, a prefix, or all keys from a given one.
import { EMPTY_BYTES, prefixRangeEnd, utf8Bytes } from '../lib/base/bytes.ts';
import { BYTES, check } from './arguments.ts';
import type { BytesLike } from './method.ts';

/** At most one of these; none means the single key. */
export interface KeyRangeOptions {
  /** First key after the range. */
  readonly rangeEnd?: BytesLike;
  /** All keys that start with the key; all keys when the key is empty. */
  readonly prefix?: boolean;
  /** The key and all keys after it. */
  readonly fromKey?: boolean;
}

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/**
 * In the protocol this means "no upper bound" as a range end, and "the first possible key" as a
 * key.
 */
const ZERO_BYTE: Uint8Array = new Uint8Array(1);

export function toBytes(text: BytesLike, name: string = 'key'): Uint8Array {
  check(name, text, BYTES);
  return typeof text === 'string' ? utf8Bytes(text) : text;
}

export function keyRange(keyLike: BytesLike, options: KeyRangeOptions): KeyRange {
  const key = toBytes(keyLike);
  const ways = [options.rangeEnd !== undefined, options.prefix, options.fromKey];
  if (ways.filter(Boolean).length > 1) {
    throw new TypeError('options rangeEnd, prefix and fromKey are mutually exclusive');
  }
  if (options.rangeEnd !== undefined) {
    return { key, rangeEnd: toBytes(options.rangeEnd, 'options.rangeEnd') };
  }
  if (options.prefix === true && key.length > 0) return { key, rangeEnd: prefixRangeEnd(key) };
  if (options.prefix === true || options.fromKey === true) {
    return { key: key.length === 0 ? ZERO_BYTE : key, rangeEnd: ZERO_BYTE };
  }
  return { key, rangeEnd: EMPTY_BYTES };
}
