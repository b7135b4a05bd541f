// Goal: a slow walk over blocks is preloaded, and nothing else is. Method: reads with given times
// over a directory of equal blocks. A failure means slow scans of a cold store, or wasted reads.

import { expect, it } from 'vitest';
import { BlockDirectory } from '../../../../server/storage/blocks/block-directory.ts';
import { ReadAhead } from '../../../../server/storage/rocks/records/read-ahead.ts';

function preloadsOf(step, tookMs, isCached = false) {
  const directory = new BlockDirectory([]);
  const sizes = { firstSub: 0, lastSub: 0, count: 1, payloadBytes: 16_384 };
  const entries = Array.from({ length: 1000 }, (_, i) => ({
    ...sizes,
    firstMain: i,
    lastMain: i,
    crc: i,
  }));
  for (const entry of entries) directory.append(entry);
  const preloaded = [];
  const preload = (main, _sub, count) => {
    for (let i = 0; i < count; i++) preloaded.push(main + i);
  };
  let diskReads = 7;
  const ahead = new ReadAhead(directory, { preload }, () => (isCached ? diskReads : diskReads++));
  for (let i = 0; i < 1000; i += step)
    ahead.note(entries.slice(i, i + 10), preloaded.includes(i) ? 0 : tookMs);
  return preloaded;
}

it('preloads each block of a slow walk once', () => {
  expect(preloadsOf(10, 5)).toEqual(Array.from({ length: 980 }, (_, i) => 20 + i));
});

it('preloads nothing for a fast walk, or for reads that jump', () => {
  expect([preloadsOf(10, 0.1), preloadsOf(50, 5)]).toEqual([[], []]);
});

it('preloads nothing for a walk that is slow without reading from the disk', () => {
  expect(preloadsOf(10, 5, true)).toEqual([]);
});
