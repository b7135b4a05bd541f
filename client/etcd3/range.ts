// Key ranges, in the forms that etcd3's callers use.
import { keyRange } from '../key-range.ts';

/** A range, one key, the two ends of a range, or a prefix. */
export type Rangable =
  | Range
  | string
  | Buffer
  | { start: string | Buffer; end: string | Buffer }
  | { prefix: string | Buffer };

/** The keys from `start` up to, but not including, `end`: `Range.prefix('jobs/')`. */
export class Range {
  readonly start: Buffer;
  /** When empty, a request means `start` alone, while `includes` and `compare` see no end. */
  readonly end: Buffer;

  constructor(start: Buffer | string, end: Buffer | string = '') {
    this.start = toBuffer(start);
    this.end = toBuffer(end);
  }

  /** All keys that start with `prefix`. */
  static prefix(prefix: string | Buffer): Range {
    const { key, rangeEnd } = keyRange(prefix, { prefix: true });
    return new Range(Buffer.from(key), Buffer.from(rangeEnd));
  }

  /** The range that `keys` describes. */
  static from(keys: Rangable): Range {
    if (keys instanceof Range) return keys;
    if (typeof keys === 'string' || Buffer.isBuffer(keys)) return new Range(keys);
    return 'prefix' in keys ? Range.prefix(keys.prefix) : new Range(keys.start, keys.end);
  }

  /** Whether `key` lies between the ends. */
  includes(key: string | Buffer): boolean {
    const bytes = toBuffer(key);
    return !precedes(bytes, this.start) && precedes(bytes, this.end);
  }

  /** -1 when this range lies before `other`, 1 when after it, 0 when they overlap. */
  compare(other: Range): number {
    if (precedes(this.start, other.start) && !precedes(other.start, this.end)) return -1;
    return precedes(this.start, other.end) ? 0 : 1;
  }
}

/** The empty key comes after all others. */
function precedes(a: Buffer, b: Buffer): boolean {
  return a.length > 0 && (b.length === 0 || a.compare(b) < 0);
}

export function toBuffer(value: string | Buffer | number): Buffer {
  if (Buffer.isBuffer(value)) return value;
  return Buffer.from(typeof value === 'number' ? String(value) : value);
}

/** The fields of a request that select `keys`. */
export function rangeFields(keys: Rangable): { key: Buffer; range_end: Buffer } {
  const { start, end } = Range.from(keys);
  return { key: start, range_end: end };
}

/** A single zero byte is how the protocol says "to the last key". */
export function isOpenEnd(end: Buffer): boolean {
  return end.length === 1 && end[0] === 0;
}
