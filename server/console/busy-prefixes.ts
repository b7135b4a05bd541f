// Finds the prefixes whose many keys are each too light to stand out, but heavy together.

import type { Binary } from './api.ts';
import { HeavyRows, type Row, type Sums } from './heavy-rows.ts';
import { BUSY_FRACTION, HEAVY_ROWS_MAX, LEVELS_MAX } from './limits.ts';

/** A count has no --separator, so a prefix ends at any usual one. */
const SEPARATORS = '/:-_.';

export class BusyPrefixes<Field extends string> {
  readonly #rows: HeavyRows<Field>;
  readonly #fields: readonly Field[];
  readonly #weighed: Field;

  constructor(zero: Sums<Field>, weighed: NoInfer<Field>) {
    this.#rows = new HeavyRows(zero, [weighed]);
    this.#fields = Object.keys(zero) as Field[];
    this.#weighed = weighed;
  }

  /** Takes the sums of a key that has left the table of keys. */
  add(key: Binary, sums: Sums<Field>): void {
    for (let at = 1, levels = 0; at < key.length && levels < LEVELS_MAX; at++) {
      if (!SEPARATORS.includes(key.charAt(at))) continue;
      levels++;
      const prefix = key.slice(0, at + 1);
      for (const field of this.#fields) this.#rows.add(prefix, field, sums[field]);
    }
  }

  /** Ends the count. Leaves out a prefix if a key or a longer prefix has a third of its weight. */
  finish(table: HeavyRows<Field>): Row<Field>[] {
    const keys = table.top(HEAVY_ROWS_MAX);
    for (const { name, sums } of keys) this.add(name, sums);
    const weight = ({ sums }: Row<Field>): number => sums[this.#weighed];
    const least = BUSY_FRACTION * table.total[this.#weighed];
    const busy = this.#rows.top(HEAVY_ROWS_MAX).filter((row) => weight(row) >= least);
    const parts = [...busy, ...keys];
    const explains = (part: Row<Field>, row: Row<Field>): boolean =>
      part !== row && 3 * weight(part) > weight(row) && part.name.startsWith(row.name);
    return busy.filter((row) => !parts.some((part) => explains(part, row)));
  }
}
