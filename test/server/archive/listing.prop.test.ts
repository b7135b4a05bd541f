// Goal: folding a listing changes no plan, and a long archive takes little memory. Method: random
// chains with gaps, overlaps, bases and changing keys, planned with spans and file by file. A
// failure means a restore that reads other files, or a retention that deletes needed ones.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { segmentsAfter } from '../../../server/archive/find-replay.ts';
import {
  filesOf,
  filesOfRun,
  readChains,
  withoutSegments,
} from '../../../server/archive/listing.ts';
import {
  baseName,
  chainName,
  encryptedSegmentName,
  headName,
  keySetFor,
  keySetOf,
  listChains,
  segmentName,
} from '../../../server/archive/names.ts';
import { expiredFiles, expiredNames } from '../../../server/archive/plan-retention.ts';
import { readHead } from '../../../server/archive/read-head.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';

const WRITER = { clusterId: 0xabcn, memberId: 1n };
const CHAIN = chainName(0);
const START = 2 ** 32 - 40;

function bucketOf(names: readonly string[]): MemoryBucket {
  const bucket = new MemoryBucket();
  for (const name of names) bucket.files.set(name, Uint8Array.of(1));
  return bucket;
}

function run(firstIndex: number, lengths: readonly number[], key?: string): string[] {
  let index = firstIndex - 1;
  return lengths.map((length) => {
    index += length;
    const name = segmentName(WRITER, CHAIN, index - length + 1, { index, term: 2 });
    return key ? encryptedSegmentName(name, { timeMs: index, crc: 7 }, keySetFor([key])) : name;
  });
}

const place = fc.integer({ min: START, max: START + 80 });
const lengths = fc.array(fc.integer({ min: 1, max: 4 }), {
  minLength: 1,
  maxLength: 30,
  size: 'max',
});
const runs = fc.array(fc.tuple(place, lengths, fc.constantFrom(undefined, 'a', 'b')), {
  minLength: 1,
  maxLength: 4,
});

it('plans with spans as with their files', () =>
  fc.assert(
    fc.property(
      runs,
      fc.array(place, { maxLength: 4 }),
      fc.nat(200),
      async (made, indexes, lostAt) => {
        const bases = indexes.map((index) => baseName(WRITER, CHAIN, { index, term: 2 }));
        const segments = made.flatMap((each) => run(...each));
        const lost = new Set(
          segments.slice(lostAt + 1, lostAt + 2).filter((name) => name !== segments[0]),
        );
        const names = [...new Set([...segments, ...bases])];
        const [plain] = listChains(names.filter((name) => !lost.has(name)));
        const folded = withoutSegments((await readChains(bucketOf(names), ''))[0], lost);
        expect({ ...folded, segments: [...filesOf(folded.segments)] }).toEqual(plain);
        for (const span of folded.segments) {
          expect(new Set([...filesOf([span])].map(({ name }) => keySetOf(name))).size).toBe(1);
        }
        const timesMs = new Map(bases.map((name, i) => [name, indexes[i]]));
        for (const index of indexes) {
          const { segments: spans, gap } = segmentsAfter(folded, index);
          expect({ segments: [...filesOfRun(spans, index)], gap }).toEqual(
            segmentsAfter(plain, index),
          );
          const expiredOf = (chain) => [...expiredNames(expiredFiles([chain], timesMs, index))];
          expect(expiredOf(folded)).toEqual(expiredOf(plain));
        }
      },
    ),
    { numRuns: 200 },
  ));

it('keeps a day of segments in about a hundred objects and a few bytes each', async () => {
  const names = run(
    START,
    Array.from({ length: 17_280 }, (_, i) => 1 + ((i * i) % 4999)),
  );
  const [{ segments }] = await readChains(bucketOf(names), '');
  expect(segments.length).toBeLessThan(110);
  expect(segments.reduce((sum, { packed }) => sum + (packed?.length ?? 0), 0)).toBeLessThan(
    8 * names.length,
  );
  expect([...filesOf(segments)].map(({ name }) => name)).toEqual(names);
});

it('keeps only the newest of the heads that could not be deleted', async () => {
  const names = Array.from({ length: 1000 }, (_, round) => headName(WRITER, 1, round));
  expect((await readHead(bucketOf(names), 'abc')).heads).toEqual(names.slice(-64));
});
