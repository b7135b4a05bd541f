// Goal: the end of a prefix's range is etcd's, and finding it changes nothing. Method: chosen
// prefixes, as plain bytes and as a Buffer. A failure means that a prefix selects other keys.
// Also: long byte strings are ordered as short ones are.
import { describe, expect, it } from 'vitest';
import { compareBytes, prefixRangeEnd } from '../../../lib/base/bytes.ts';

describe('the end of a range of a prefix', () => {
  it('is the first key after it', () => {
    expect(prefixRangeEnd(new Uint8Array([97, 98]))).toEqual(new Uint8Array([97, 99]));
    expect(prefixRangeEnd(new Uint8Array([97, 255]))).toEqual(new Uint8Array([98]));
    expect(prefixRangeEnd(new Uint8Array([255]))).toEqual(new Uint8Array([0]));
  });

  it('leaves the prefix as it is, a Buffer too', () => {
    const prefix = Buffer.from('foo');
    expect(prefixRangeEnd(prefix)).toEqual(new Uint8Array(Buffer.from('fop')));
    expect(prefix.toString()).toBe('foo');
  });
});

it('orders long byte strings by their first difference, wherever it is', () => {
  const low = new Uint8Array(2054).fill(7).subarray(3);
  for (let at = 0; at < low.length; at++) {
    const high = low
      .slice()
      .fill(0, at)
      .fill(200, at, at + 1);
    expect([compareBytes(low, high), compareBytes(high, low)]).toEqual([-193, 193]);
  }
  expect(compareBytes(low, low.slice())).toBe(0);
  expect(compareBytes(low, low.subarray(1))).toBe(1);
});
