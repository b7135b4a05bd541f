// Goal: storage grows far enough and never too far. Method: the function that decides about the
// next step, by example at each edge, and followed to its end for any sizes. A failure would
// restart members too often, let a database outgrow its disk, or cost money that nobody agreed to.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatBytes, parseQuantity, quantityOf } from '../../../operator/api/quantity.ts';
import { nextGrowth, type Room } from '../../../operator/reconcile/view/growth-step.ts';

const GIB = 2 ** 30;

function room(quota: number, size: number, volume: number, limit: number): Room {
  return {
    quotaBytes: quota * GIB,
    sizeBytes: size * GIB,
    volumeBytes: volume * GIB,
    limitBytes: limit * GIB,
  };
}

it.each([
  ['volumes with room for it', room(2, 8, 8, 100), { kind: 'quota', bytes: 4 * GIB }],
  ['volumes without', room(4, 8, 8, 100), { kind: 'volumes', bytes: 16 * GIB }],
  ['volumes that have not grown yet', room(4, 16, 8, 100), { kind: 'waiting' }],
  ['one that is not bound', room(2, 8, 0, 100), { kind: 'waiting' }],
  [
    'a limit that ends the last step early',
    room(4, 8, 8, 10),
    { kind: 'volumes', bytes: 10 * GIB },
  ],
  [
    'volumes at the limit, and a quota below',
    room(4, 10, 10, 10),
    { kind: 'quota', bytes: 5 * GIB },
  ],
  ['the limit', room(5, 10, 10, 10), { kind: 'limit' }],
  ['a quota that was larger before', room(8, 10, 10, 10), { kind: 'limit' }],
  ['a limit that was lowered', room(4, 16, 16, 4), { kind: 'limit' }],
])('%s', (_, from, step) => {
  expect(nextGrowth(from)).toEqual(step);
});

it('comes to the limit in few steps, and no quota outgrows its volume', async () => {
  const size = fc.integer({ min: 1, max: 2 ** 40 });
  await fc.assert(
    fc.property(size, size, size, (quotaBytes, sizeBytes, more) => {
      const limitBytes = sizeBytes + more;
      let now: Room = { quotaBytes, sizeBytes, volumeBytes: sizeBytes, limitBytes };
      for (let steps = 0; ; steps++) {
        const step = nextGrowth(now);
        if (step.kind === 'limit') break;
        if (step.kind === 'waiting') throw new Error('waits for nothing');
        expect(steps).toBeLessThan(100);
        if (step.kind === 'quota') {
          expect(step.bytes).toBeGreaterThan(now.quotaBytes);
          expect(step.bytes * 2).toBeLessThanOrEqual(now.volumeBytes);
          now = { ...now, quotaBytes: step.bytes };
        } else {
          expect(step.bytes).toBeGreaterThan(now.sizeBytes);
          expect(step.bytes).toBeLessThanOrEqual(limitBytes);
          now = { ...now, sizeBytes: step.bytes, volumeBytes: step.bytes };
        }
      }
      expect(now.quotaBytes).toBeGreaterThanOrEqual(Math.floor(limitBytes / 2));
    }),
  );
});

it('a size is written as a quantity without loss', async () => {
  expect([0, 1, 1536, 6 * GIB, 2 ** 50].map(quantityOf)).toEqual(['0', '1', '1536', '6Gi', '1Pi']);
  expect(quantityOf(1.5 * GIB)).toBe('1536Mi');
  expect(formatBytes(1.5 * GIB)).toBe('1.5Gi');
  await fc.assert(
    fc.property(fc.nat(Number.MAX_SAFE_INTEGER), (bytes) => {
      expect(parseQuantity(quantityOf(bytes))).toBe(bytes);
    }),
  );
});
