// Goal: a question about a key or a range is answered as the union of what was granted says.
// Method: random intervals over few letters; the model asks for every single key of a small world,
// and etcd's rules for odd ranges are written out. A failure means that somebody reads or writes
// what they must not, or is kept from what they may.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import { type KeyRange, KeyRanges } from '../../../server/auth/key-ranges.ts';

/** Keys of up to three of these letters; the smallest byte is one, because it ends open ranges. */
const LETTERS = ['\0', 'a', 'b', 'c'];
const KEYS = LETTERS.flatMap((a) => [
  a,
  ...LETTERS.flatMap((b) => [a + b, ...LETTERS.map((c) => a + b + c)]),
]).map(utf8Bytes);

const key = fc
  .array(fc.constantFrom(...LETTERS), { minLength: 1, maxLength: 2 })
  .map((letters) => utf8Bytes(letters.join('')));
const rangeEnd = fc.oneof(fc.constant(utf8Bytes('')), fc.constant(utf8Bytes('\0')), key);
const range: fc.Arbitrary<KeyRange> = fc.record({ key, rangeEnd });

function holds({ key: first, rangeEnd: end }: KeyRange, one: Uint8Array): boolean {
  if (end.length === 0) return compareBytes(one, first) === 0;
  if (compareBytes(one, first) < 0) return false;
  return isOpen(end) || compareBytes(one, end) < 0;
}

function isOpen(end: Uint8Array): boolean {
  return end.length === 1 && end[0] === 0;
}

/** Every key of the world that is asked for is in some interval, and so is what has no end. */
function covers(granted: readonly KeyRange[], asked: KeyRange): boolean {
  const isOdd = !isOpen(asked.rangeEnd) && compareBytes(asked.rangeEnd, asked.key) <= 0;
  const question = isOdd ? { ...asked, rangeEnd: utf8Bytes('') } : asked;
  if (isOpen(question.rangeEnd) && !granted.some(({ rangeEnd: end }) => isOpen(end))) return false;
  return KEYS.filter((one) => holds(question, one)).every((one) =>
    granted.some((grant) => holds(grant, one)),
  );
}

describe('granted ranges', () => {
  it('cover what their union covers', async () => {
    await fc.assert(
      fc.property(fc.array(range, { maxLength: 8 }), range, (granted, asked) => {
        const ranges = new KeyRanges(granted);
        expect(ranges.covers(asked.key, asked.rangeEnd)).toBe(covers(granted, asked));
      }),
      { numRuns: 5000 },
    );
  });

  it('are the same when some of them are shared', async () => {
    const some = fc.array(range, { maxLength: 4 });
    await fc.assert(
      fc.property(some, fc.array(some, { maxLength: 3 }), range, (own, others, asked) => {
        const ranges = new KeyRanges(
          own,
          others.map((granted) => new KeyRanges(granted)),
        );
        const all = [...own, ...others.flat()];
        expect(ranges.covers(asked.key, asked.rangeEnd)).toBe(covers(all, asked));
        expect(ranges.list()).toEqual(new KeyRanges(all).list());
      }),
      { numRuns: 5000 },
    );
  });

  it.each([
    // Granted, asked, answer.
    [['a b'], 'a b', true],
    [['a b', 'b c'], 'a c', true],
    [['a b', 'b\0 c'], 'a c', false],
    [['a', 'b'], 'a b', false],
    [['a', 'a\0 b'], 'a b', true],
    [['a \0'], 'b \0', true],
    [['a z'], 'b \0', false],
    [['\0 \0'], '\0 \0', true],
    [['a z'], 'c b', true],
    [['a z'], 'c c', true],
    [['a b'], 'c b', false],
    // A store from before etcd 3.5.8.
    [['b a'], 'b', false],
    [[' \0'], 'a', false],
    [[], 'a', false],
  ])('%j: %j is %s', (granted, asked, answer) => {
    const ranges = new KeyRanges(granted.map(rangeOf));
    const { key: first, rangeEnd: end } = rangeOf(asked);
    expect(ranges.covers(first, end)).toBe(answer);
  });
});

function rangeOf(text: string): KeyRange {
  const [first = '', end = ''] = text.split(' ');
  return { key: utf8Bytes(first), rangeEnd: utf8Bytes(end) };
}
