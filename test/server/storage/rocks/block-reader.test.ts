// Goal: a list of scattered records reads each block once, within its memory, and its values stay
// intact when their blocks are freed. Method: a generation that counts its reads.

import { afterEach, expect, it, vi } from 'vitest';
import { memoryBudgetOf } from '../../../../lib/base/memory-budget.ts';
import { Prng } from '../../../../lib/base/prng.ts';
import { BlockLayout } from '../../../../server/storage/rocks/records/block-layout.ts';
import { KeptBlocks } from '../../../../server/storage/rocks/records/kept-blocks.ts';
import { until } from '../../../support/until.ts';

const valueAt = (main: number, sizeBytes: number) => Buffer.alloc(sizeBytes, `${main},`);
const hex = (key: Uint8Array) => Buffer.from(key).toString('hex');

function open(count: number, sizeBytes: number) {
  const stored = new Map<string, Uint8Array>();
  const read: Uint8Array[] = [];
  const layout = new BlockLayout({
    putRevision: (key, bytes) => stored.set(hex(key), bytes.slice()),
    deleteRevision: (key) => stored.delete(hex(key)),
    getMany: (keys) => keys.map((key) => read[read.push(stored.get(hex(key)).slice()) - 1]),
    ...{ putMeta: vi.fn(), deleteMeta: vi.fn(), write: vi.fn(), preload: vi.fn() },
  });
  const random = new Prng(count);
  const order: number[] = [];
  for (let main = 1; main <= count; main++) {
    layout.append(main, 0, false, valueAt(main, sizeBytes));
    order.splice(random.below(main), 0, main);
  }
  layout.write();
  const heldBytes = () => read.reduce((sum, { length }) => sum + length, 0);
  let peakBytes = 0;
  const list = (mains: number[]) => {
    const values: Uint8Array[] = [];
    for (let from = 0; from < mains.length; from += 64) {
      const batch = mains.slice(from, from + 64);
      values.push(...layout.getMany(batch, new Uint8Array(batch.length), Infinity));
      peakBytes = Math.max(peakBytes, heldBytes());
    }
    return values;
  };
  const wrongOf = (mains: number[], values: Uint8Array[]) =>
    mains.filter((main, i) => !valueAt(main, sizeBytes).equals(values[i]));
  return { layout, stored, read, order, list, wrongOf, heldBytes, peakBytes: () => peakBytes };
}

afterEach(() => vi.restoreAllMocks());

it.each([40, 300, 4096, 7000])('reads each block once for values of %i bytes', (sizeBytes) => {
  const { stored, read, order, list, wrongOf } = open(700, sizeBytes);
  for (const mains of [order, order.toSorted((a, b) => a - b)]) {
    read.length = 0;
    expect(wrongOf(mains, list(mains))).toEqual([]);
    expect(read.length).toBe(stored.size);
  }
});

it('keeps no more than the ceiling of loaded values', () => {
  const { stored, read, order, list, wrongOf, peakBytes } = open(6000, 4096);
  expect(wrongOf(order, list(order))).toEqual([]);
  expect(read.length).toBeGreaterThan(stored.size);
  // Two records that meet in one batch are views, whose block is left to the garbage collector.
  expect(peakBytes()).toBeLessThan(1.25 * memoryBudgetOf(0).loadedBytes);
});

it.each([300, 8000])('frees the blocks of an ended list of values of %i bytes', async (size) => {
  const { order, list, wrongOf, heldBytes } = open(9000, size);
  const mains = order.slice(0, 1000);
  const values = list(mains);
  const before = heldBytes();
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_000);
  await until('they are freed', () => heldBytes() < before / 10);
  expect(wrongOf(mains, values)).toEqual([]);
});

it('does not answer from a block that a compaction has changed', () => {
  const { layout, list, wrongOf } = open(100, 300);
  list([1, 50]);
  layout.remove([{ main: 2, sub: 0, tombstone: false }]);
  const [removed, ...rest] = list([2, 3, 51]);
  expect([removed, wrongOf([3, 51], rest)]).toEqual([undefined, []]);
});

it('frees a block once, although a read lists it twice', () => {
  const free = vi.fn();
  const kept = new KeptBlocks(1000, free);
  const one = { entry: { crc: 1 }, block: { bytes: new Uint8Array(10) }, readMs: 0, leftCount: 2 };
  kept.settle([one]);
  one.leftCount = 0;
  kept.settle([one, one]);
  expect([free.mock.calls.length, kept.sizeBytes]).toEqual([1, 0]);
});
