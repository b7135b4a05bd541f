// Finds the heaviest rows of a stream in bounded memory: frequent-keys.ts with weights (Anderson
// and others, 2017). Sums are exact until the table is full. After that, a row's weight is too low
// by at most 2 * total / HEAVY_ROWS_MAX.

import { HEAVY_ROWS_MAX } from './limits.ts';

export type Sums<Field extends string> = Record<Field, number>;

export interface Row<Field extends string> {
  readonly name: string;
  readonly sums: Sums<Field>;
}

export class HeavyRows<Field extends string> {
  readonly total: Sums<Field>;
  /** Is given the sums of each evicted row. */
  onEvicted: ((name: string, sums: Sums<Field>) => void) | undefined = undefined;
  readonly #zero: Sums<Field>;
  readonly #weighed: readonly Field[];
  /** A row is evicted when it has no credit left. */
  readonly #rows: Map<string, { credit: number; readonly sums: Sums<Field> }> = new Map();

  /** A row's weight is the sum of the fields in `weighed`. */
  constructor(zero: Sums<Field>, weighed: readonly NoInfer<Field>[]) {
    this.total = { ...zero };
    this.#zero = zero;
    this.#weighed = weighed;
  }

  add(name: string, field: Field, amount: number): void {
    let row = this.#rows.get(name);
    if (row === undefined) {
      if (this.#rows.size === HEAVY_ROWS_MAX) this.#evictHalf();
      row = { credit: 0, sums: { ...this.#zero } };
      this.#rows.set(name, row);
    }
    this.total[field] += amount;
    row.sums[field] += amount;
    if (this.#weighed.includes(field)) row.credit += amount;
  }

  /** After the heaviest, rows are chosen by magnitude, for the sums over all members. */
  top(limit: number): Row<Field>[] {
    const rows = [...this.#rows].map(([name, { sums }]) => ({
      name,
      sums,
      weight: this.#weighed.reduce((sum, field) => sum + sums[field], 0),
    }));
    const byWeight = (a: { weight: number }, b: { weight: number }): number => b.weight - a.weight;
    const others = rows.sort(byWeight).splice(1);
    others.sort((a, b) => Math.abs(b.weight) - Math.abs(a.weight));
    return [...rows, ...others].slice(0, limit).sort(byWeight);
  }

  #evictHalf(): void {
    const credits = Float64Array.from(this.#rows.values(), ({ credit }) => credit).sort();
    const median = credits[HEAVY_ROWS_MAX / 2] ?? 0;
    for (const [name, row] of this.#rows) {
      row.credit -= median;
      if (row.credit > 0) continue;
      this.#rows.delete(name);
      this.onEvicted?.(name, row.sums);
    }
  }
}
