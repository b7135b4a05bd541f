// Goal: the fast checksum is CRC-32C at every length and offset. Method: the definition, bit by
// bit, beside it. A failure means logs and hashes that etcd takes for damaged.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { combineCrc32c, crc32c } from '../../../lib/base/crc32c.ts';

function byDefinition(crc: number, bytes: Uint8Array): number {
  let c = ~crc;
  for (const byte of bytes) {
    c ^= byte;
    for (let bit = 0; bit < 8; bit++) c = (c >>> 1) ^ (c & 1 ? 0x82f63b78 : 0);
  }
  return ~c >>> 0;
}

it('gives the checksums of RFC 3720, B.4', () => {
  expect(crc32c(0, new Uint8Array(32))).toBe(0x8a9136aa);
  expect(crc32c(0, new Uint8Array(32).fill(0xff))).toBe(0x62a8ab43);
});

it('equals the definition for any part of any length', async () => {
  const bytes = Uint8Array.from({ length: 20_100 }, (_, i) => (i * i) >>> 5);
  const lengths = fc.oneof(fc.nat(80), fc.integer({ min: 8170, max: 8240 }), fc.nat(20_000));
  await fc.assert(
    fc.property(fc.nat(0xffffffff), fc.nat(100), lengths, (crc, start, length) => {
      const part = bytes.subarray(start, start + length);
      const expected = byDefinition(crc, part);
      expect(crc32c(crc, bytes, start, start + length)).toBe(expected);
      expect(crc32c(crc, part)).toBe(expected);
    }),
    { numRuns: 500 },
  );
});

it('combines the checksums of two parts', () => {
  const bytes = Uint8Array.from({ length: 100_000 }, (_, i) => i * i + (i >> 7));
  for (const length of [0, 1, 2, 17, 32_767, 32_768, 99_999, 100_000]) {
    const [a, b] = [bytes.subarray(0, 100_000 - length), bytes.subarray(100_000 - length)];
    expect(combineCrc32c(crc32c(5, a), crc32c(0, b), length)).toBe(byDefinition(5, bytes));
  }
});
