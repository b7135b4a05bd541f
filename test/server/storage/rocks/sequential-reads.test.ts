// Goal: the store reads ahead for lists that go through it in order, and for no others. Method:
// lists as numbers; a real store for the answers. A failure means: long lists wait for the disk
// block by block, scattered ones read what nobody wants, or reading ahead changes an answer.

import { describe, expect, it } from 'vitest';
import { READ_AHEAD_INTERVAL_BYTES } from '../../../../server/storage/rocks/limits.ts';
import { SequentialReads } from '../../../../server/storage/rocks/sequential-reads.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const COUNT = 32;

/** After which of these lists, each a quarter of the interval, is read ahead. */
function readsAheadAfter(lists: readonly (readonly [first: number, last: number])[]): number[] {
  const reads = new SequentialReads();
  const sizeBytes = READ_AHEAD_INTERVAL_BYTES / 4;
  return lists.flatMap(([firstMain, lastMain], i) =>
    reads.note({ firstMain, lastMain, count: COUNT, sizeBytes }) ? [i] : [],
  );
}

function tenLists(listOf: (i: number) => [number, number]): [number, number][] {
  return Array.from({ length: 10 }, (_, i) => listOf(i));
}

describe('sequential reads', () => {
  it('reads ahead once an interval, also inside one transaction', () => {
    expect(readsAheadAfter(tenLists((i) => [1000 + 40 * i, 1035 + 40 * i]))).toEqual([4, 8]);
    expect(readsAheadAfter(tenLists(() => [1000, 1000]))).toEqual([4, 8]);
  });

  it('does not for lists that are sparse, go backwards, repeat or jump', () => {
    expect(readsAheadAfter(tenLists((i) => [1000 * i, 1000 * i + 990]))).toEqual([]);
    expect(readsAheadAfter(tenLists((i) => [1000 - 32 * i, 969 - 32 * i]))).toEqual([]);
    expect(readsAheadAfter(tenLists(() => [1000, 1031]))).toEqual([]);
    expect(readsAheadAfter(tenLists((i) => [1000 * i, 1000 * i + 31]))).toEqual([]);
  });

  it('leaves the answers as they are, up to the last record of a table', async () => {
    const directory = await temporaryDirectory();
    const mains = Array.from({ length: 40 * COUNT }, (_, i) => i + 2);
    const written = await openStore(directory);
    for (const main of mains) written.putRevision(main, 0, false, new Uint8Array(2000).fill(main));
    written.commit();
    await written.close();
    const store = await openStore(directory);
    for (let from = 0; from < mains.length; from += COUNT) {
      const wanted = mains.slice(from, from + COUNT);
      const values = store.getRevisions(wanted, new Uint8Array(COUNT));
      expect(values.map((value) => value?.at(-1))).toEqual(wanted.map((main) => main % 256));
    }
  });
});
