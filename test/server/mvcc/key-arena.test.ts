// Goal: the arena keeps every key as it was given until it is freed, and uses freed space again.
// Method: random keys of all sizes, added and freed in random order, against a map; churn at a
// constant live size. A failure means: keys would change under the index, or memory would grow
// without end.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import { compareBytes, concatBytes, equalBytes } from '../../../lib/base/bytes.ts';
import { ARENA_CHUNK_BYTES, ARENA_OWN_CHUNK_BYTES } from '../../../server/mvcc/arena-blocks.ts';
import { KeyArena } from '../../../server/mvcc/key-arena.ts';

const SIZES = [
  0,
  1,
  6,
  7,
  8,
  40,
  127,
  128,
  247,
  254,
  255,
  256,
  300,
  5000,
  70_000,
  ARENA_OWN_CHUNK_BYTES,
  ARENA_CHUNK_BYTES - 5,
  ARENA_CHUNK_BYTES + 1,
];

function keyOf(size: number, seed: number): Uint8Array {
  return new Uint8Array(size).fill(seed & 0xff);
}

describe('key arena', () => {
  it('keeps keys apart', async () => {
    const step = fc.record({
      size: fc.constantFrom(...SIZES),
      free: fc.boolean(),
      pick: fc.nat(30),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const arena = new KeyArena();
        const live: [ref: number, key: Uint8Array][] = [];
        for (const [i, s] of steps.entries()) {
          if (s.free && live.length > 0) {
            const [gone] = live.splice(s.pick % live.length, 1);
            if (gone !== undefined) arena.free(gone[0]);
          } else {
            const key = keyOf(s.size, i);
            live.push([arena.add(key), key]);
          }
          for (const [ref, key] of live) {
            expect(ref).toBeGreaterThan(0);
            expect(equalBytes(arena.view(ref), key)).toBe(true);
          }
        }
        for (const [ref] of live) arena.free(ref);
        expect(arena.usedBytes).toBe(0);
      }),
      { numRuns: 60 },
    );
  });

  it('compares with any known common prefix', async () => {
    const key = fc.array(fc.constantFrom(0, 1, 255), { maxLength: 6 });
    await fc.assert(
      fc.property(key, key, (a, b) => {
        const arena = new KeyArena();
        const stored = new Uint8Array(a);
        const other = new Uint8Array(b);
        const ref = arena.add(stored);
        let common = 0;
        while (common < Math.min(a.length, b.length) && a[common] === b[common]) common++;
        for (let from = 0; from <= common; from++) {
          const order = arena.compareFrom(ref, other, from);
          expect(Math.sign(order)).toBe(Math.sign(compareBytes(stored, other)));
          if (order !== 0) expect(Math.abs(order) - 1).toBe(common);
        }
      }),
    );
  });

  it('keeps and compares keys that share prefixes, and frees a prefix with its last user', async () => {
    const run = fc.tuple(fc.constantFrom(1, 6, 7, 12, 20, 126, 127, 255), fc.nat(1));
    const keys = fc
      .array(run, { maxLength: 4 })
      .map((runs) => concatBytes(runs.map(([size, byte]) => keyOf(size, byte))));
    const step = fc.record({ key: keys, pick: fc.nat(), replaces: fc.boolean() });
    await fc.assert(
      fc.property(keys, fc.array(step, { maxLength: 20, size: 'max' }), (first, steps) => {
        const arena = new KeyArena();
        const live = [{ ref: arena.add(first), key: first }];
        for (const { key, pick, replaces } of steps) {
          const place = pick % live.length;
          live.push({ ref: arena.addBeside(key, at(live, place).ref, 0), key });
          if (replaces) arena.free(at(live.splice(place, 1), 0).ref);
          for (const stored of live) {
            expect(equalBytes(arena.view(stored.ref), stored.key)).toBe(true);
            let common = 0;
            while (common < key.length && key[common] === stored.key[common]) common++;
            const order = Math.sign(compareBytes(stored.key, key)) * (common + 1);
            expect(arena.compareFrom(stored.ref, key, pick % (common + 1))).toBe(order);
          }
        }
        for (const { ref } of live) arena.free(ref);
        expect(arena.usedBytes).toBe(0);
      }),
      { numRuns: 200 },
    );
  });

  it('does not grow while keys come and go', () => {
    const arena = new KeyArena();
    const refs: number[] = [];
    for (let i = 0; i < 20_000; i++) {
      const key = keyOf(20 + (i % 50), i);
      refs.push(arena.add(key));
    }
    const reserved = arena.reservedBytes;
    for (let i = 0; i < 200_000; i++) {
      const place = (i * 7919) % refs.length;
      const size = arena.view(refs[place] ?? 0).length;
      arena.free(refs[place] ?? 0);
      refs[place] = arena.add(keyOf(size, i));
    }
    expect(arena.reservedBytes).toBe(reserved);
  });
});
