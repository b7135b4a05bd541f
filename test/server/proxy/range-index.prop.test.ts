// Goal: a write finds exactly the cached reads and leased keys that it touches. Method: random
// additions, deletions and searches, beside a list that is searched key by key. A failure means
// that the proxy answers with a value that it has overwritten itself.
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { createRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { RangeCache } from '../../../server/proxy/grpc/range-cache.ts';
import { type KeyRange, RangeIndex } from '../../../server/proxy/grpc/range-index.ts';
import { seedsOr } from '../../support/seeds.ts';

const BYTES = [0, 1, 0x7f, 0x80, 0xff];
/** In ascending order. */
const KEYS = BYTES.flatMap((a) => [Buffer.of(a), ...BYTES.map((b) => Buffer.of(a, b))]);

interface Drawn extends KeyRange {
  /** Places in KEYS. */
  readonly first: number;
  readonly last: number;
}

function draw(random: Prng): Drawn {
  const first = random.below(KEYS.length - 1);
  const [key, end] = [KEYS[first], Math.min(first + random.between(1, 6), KEYS.length - 1)];
  if (random.chance(0.5)) return { key, rangeEnd: Buffer.of(), first, last: first };
  if (random.chance(0.1)) return { key, rangeEnd: Buffer.of(0), first, last: KEYS.length };
  return { key, rangeEnd: KEYS[end], first, last: end - 1 };
}

function overlaps(one: Drawn, other: Drawn): boolean {
  return one.first <= other.last && other.first <= one.last;
}

it.each(seedsOr(1, 5))('finds the ranges that overlap, seed %i', (seed) => {
  const random = new Prng(seed);
  const index = new RangeIndex<number>();
  const ranges = new Map<number, Drawn>();
  for (let step = 0; step < 500; step++) {
    ranges.set(step, draw(random));
    index.add(ranges.get(step), step);
    const dropped = random.below(step + 1);
    ranges.delete(dropped);
    index.delete(dropped);
    const asked = draw(random);
    const due = [...ranges].flatMap(([item, range]) => (overlaps(range, asked) ? item : []));
    expect(index.overlapping(asked).sort((a, b) => a - b)).toEqual(due);
  }
});

it.each(seedsOr(1, 5))(
  'caches a read until a write after its start touches it, seed %i',
  (seed) => {
    const random = new Prng(seed);
    const cache = new RangeCache({ entriesMax: 10_000, bytesMax: 1e6, ageMsMax: 1 });
    const reads = [];
    for (let step = 0; step < 200; step++) {
      const range = draw(random);
      const [request, token] = [createRangeRequest(range), `${random.below(2)}`];
      const id = `${token} ${range.key.toString('hex')} ${range.rangeEnd.toString('hex')}`;
      reads.push({
        id,
        range,
        request,
        token,
        pending: cache.begin(request, token),
        isValid: true,
      });
      for (const read of reads.filter(({ pending }) => pending && random.chance(0.3))) {
        cache.end(read.pending, Buffer.of(1), 0);
        read.pending = undefined;
      }
      const written = draw(random);
      cache.invalidate(written);
      for (const read of reads) read.isValid &&= !overlaps(read.range, written);
      const due = new Set(
        reads.flatMap(({ id, isValid, pending }) => (isValid && !pending ? id : [])),
      );
      const cached = reads.filter((read) => cache.get(read.request, read.token, 0) !== undefined);
      expect(new Set(cached.map(({ id }) => id))).toEqual(due);
    }
  },
);

it('drops the least recently used by count and by size, and all by age', () => {
  const cache = new RangeCache({ entriesMax: 10, bytesMax: 8000, ageMsMax: 100 });
  const requestOf = (i: number) => createRangeRequest({ key: Buffer.of(i) });
  const has = (i: number, nowMs = 0) => cache.get(requestOf(i), '', nowMs) !== undefined;
  const fill = (count: number, sizeBytes: number) => {
    for (let i = 0; i < count; i++) {
      cache.end(cache.begin(requestOf(i), ''), Buffer.alloc(sizeBytes), 0);
      has(0);
    }
  };
  fill(11, 0);
  expect([0, 1, 2].map((i) => has(i))).toEqual([true, false, true]);
  fill(9, 900);
  expect([0, 1, 2].map((i) => has(i))).toEqual([true, false, true]);
  expect([0, 8].map((i) => has(i, 101))).toEqual([false, false]);
});
