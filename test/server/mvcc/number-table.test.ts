// Goal: the table returns every safe integer as it was stored. Method: random writes around 2^32
// and at the borders of chunks, against a map. A failure means: revisions would change in the index
// of a cluster that has passed four billion of them.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { NumberTable } from '../../../server/mvcc/number-table.ts';

const ROWS = [0, 1, 8191, 8192, 20_000];

it('keeps small and large numbers side by side', async () => {
  const values = fc.oneof(fc.nat(), fc.maxSafeNat(), fc.constantFrom(2 ** 32 - 1, 2 ** 32));
  const write = fc.tuple(fc.constantFrom(...ROWS), fc.nat(1), values);
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 40, size: 'max' }), (writes) => {
      const table = new NumberTable(2);
      table.reserve(Math.max(...ROWS));
      const stored = new Map<number, number>();
      for (const [row, column, value] of writes) {
        table.set(row, column, value);
        stored.set(2 * row + column, value);
        for (const cell of ROWS.flatMap((one) => [2 * one, 2 * one + 1])) {
          expect(table.get(cell >> 1, cell & 1)).toBe(stored.get(cell) ?? 0);
        }
      }
    }),
  );
});
