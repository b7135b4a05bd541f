// Keys as binary strings, and sets of keys as ascending, disjoint intervals.
import type { KeyRanges } from '../auth/key-ranges.ts';
import type { Binary, Interval } from './api.ts';
import { LISTED_KEY_BYTES_MAX } from './limits.ts';

/** Sorts after every key. */
export const END: Binary = '\u0100';

export const ALL_KEYS: readonly Interval[] = [{ begin: '', end: END }];

export function binaryOf(bytes: Uint8Array): Binary {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

export function bytesOf(key: Binary): Uint8Array {
  return Buffer.from(key, 'latin1');
}

/** The end of an interval as the index takes it. */
export function boundOf(end: Binary): Uint8Array | undefined {
  return end === END ? undefined : bytesOf(end);
}

/** A bounded copy: a slice would keep the whole of a long key in memory. */
export function listed(key: Binary): Binary {
  return binaryOf(bytesOf(key.slice(0, LISTED_KEY_BYTES_MAX)));
}

/** The first key after all those with this prefix. */
export function prefixEnd(prefix: Binary): Binary {
  let last = prefix.length - 1;
  while (prefix[last] === '\xff') last--;
  return last < 0 ? END : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

/**
 * The length of the next folder of `key` after `offset`; 0 when there is none. A leading separator
 * belongs to the first folder, which is "/registry/" and not "/".
 */
export function folderEnd(key: Binary, separator: Binary, offset: number): number {
  const at = separator === '' ? -1 : key.indexOf(separator, Math.max(offset, 1));
  return at < 0 ? 0 : at + separator.length;
}

export function intervalsOf(ranges: KeyRanges): readonly Interval[] {
  return ranges.list().map(([begin, end]) => ({
    begin: binaryOf(begin),
    end: end.length === 0 ? END : binaryOf(end),
  }));
}

/** The part of `intervals` that has this prefix. */
export function withPrefix(intervals: readonly Interval[], prefix: Binary): readonly Interval[] {
  const last = prefixEnd(prefix);
  return intervals
    .slice(firstEndingAfter(intervals, prefix), firstEndingAfter(intervals, last) + 1)
    .map(({ begin, end }) => ({
      begin: begin > prefix ? begin : prefix,
      // biome-ignore lint/complexity/useMathMinMax: these are strings.
      end: end < last ? end : last,
    }))
    .filter(({ begin, end }) => begin < end);
}

export function contains(intervals: readonly Interval[], key: Binary): boolean {
  return (intervals[firstEndingAfter(intervals, key)]?.begin ?? END) <= key;
}

/** True if one interval has all keys of a request's range; `rangeEnd` as on the wire. */
export function covers(intervals: readonly Interval[], key: Binary, rangeEnd: Binary): boolean {
  const { begin = END, end = END } = intervals[firstEndingAfter(intervals, key)] ?? {};
  return begin <= key && (rangeEnd === '\0' ? END : rangeEnd) <= end;
}

function firstEndingAfter(intervals: readonly Interval[], key: Binary): number {
  let low = 0;
  let high = intervals.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((intervals[middle]?.end ?? END) <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}
