// Goal: a write concerns the lagging watchers exactly if one of them watches a key in its range.
// Method: random keys and ranges over a small alphabet, against a search of all short keys. A
// failure means a write that waits for the watchers of other keys, or events that come late.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { WatchLag } from '../../server/mvcc/watch/watch-lag.ts';

const LETTERS = [...'abcdef'];
const KEYS = LETTERS.flatMap((first) => [first, ...LETTERS.map((second) => first + second)]);
const key = fc.constantFrom(...KEYS);
/** As in a request: one key, all keys from it on, or those up to an end. */
const range = fc
  .tuple(key, fc.oneof(fc.constantFrom('', '', '', '\0'), key))
  .filter(([from, end]) => end <= '\0' || from < end);

function holds([from, end]: [string, string], one: string): boolean {
  return end === '' ? one === from : one >= from && (end === '\0' || one < end);
}

it('finds the ranges of lagging watchers that a write overlaps', async () => {
  await fc.assert(
    fc.property(fc.array(range), range, fc.nat(), (watched, written, seed) => {
      const lag = new WatchLag(seed);
      for (const [key, end] of watched)
        lag.noteLagging({ key, end: end === '\0' ? undefined : end });
      const isWatched = KEYS.some(
        (one) => holds(written, one) && watched.some((w) => holds(w, one)),
      );
      expect(lag.concerns(utf8Bytes(written[0]), utf8Bytes(written[1]))).toBe(isWatched);
    }),
    { numRuns: 2000 },
  );
});
