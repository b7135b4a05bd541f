// A map from integers to short-lived values, such as requests in flight.
//
// A Map allocates a new table after enough deletions, and in V8 the old table points to the new
// one. Once one table reaches the old generation, all later ones survive until the next full
// collection, and the short-lived requests that they reference are promoted too. This map reuses
// the same two arrays instead.

import { assert } from './assert.ts';

const CAPACITY_MIN = 16;
const EMPTY = -1;
/** 2^32 divided by the golden ratio, which maps consecutive keys to distant slots. */
export const SPREAD = 0x9e37_79b1;

export class NumberMap<T> {
  /** Unused slots hold EMPTY. A key's value has the same index in #values. */
  #keys: Float64Array = new Float64Array(CAPACITY_MIN).fill(EMPTY);
  #values: (T | undefined)[] = new Array(CAPACITY_MIN).fill(undefined);
  /** Converts a hash to a slot index: 32 minus the bits of the capacity. */
  #shift: number = Math.clz32(CAPACITY_MIN - 1);
  #size = 0;
  readonly #spread: number;

  /** If keys are untrusted, pass a secret odd number near SPREAD as `spread`. */
  constructor(spread: number = SPREAD) {
    this.#spread = spread;
  }

  get size(): number {
    return this.#size;
  }

  get(key: number): T | undefined {
    return this.#values[this.#placeOf(key)];
  }

  /** The key must be a non-negative integer. */
  set(key: number, value: T): void {
    assert(key >= 0, 'numbers are not negative');
    let place = this.#placeOf(key);
    if (this.#keys[place] === EMPTY) {
      if (2 * (this.#size + 1) > this.#keys.length) {
        this.#grow();
        place = this.#placeOf(key);
      }
      this.#keys[place] = key;
      this.#size++;
    }
    this.#values[place] = value;
  }

  delete(key: number): void {
    const keys = this.#keys;
    const values = this.#values;
    const mask = keys.length - 1;
    let hole = this.#placeOf(key);
    if (keys[hole] === EMPTY) return;
    this.#size--;
    // Shift later entries back into the hole where possible, so that no probe ends too early.
    for (let place = (hole + 1) & mask; keys[place] !== EMPTY; place = (place + 1) & mask) {
      const home = this.#homeOf(keys[place] as number);
      if (((place - home) & mask) < ((place - hole) & mask)) continue;
      keys[hole] = keys[place] as number;
      values[hole] = values[place];
      hole = place;
    }
    keys[hole] = EMPTY;
    values[hole] = undefined;
  }

  clear(): void {
    this.#keys.fill(EMPTY);
    this.#values.fill(undefined);
    this.#size = 0;
  }

  /** Returns a new array of all values, sorted by key. */
  values(): T[] {
    const keys = this.#keys.filter((key) => key !== EMPTY).sort();
    return Array.from(keys, (key) => this.get(key) as T);
  }

  #homeOf(key: number): number {
    return Math.imul(key, this.#spread) >>> this.#shift;
  }

  /** The slot that holds the key, or the empty slot where it belongs. */
  #placeOf(key: number): number {
    const keys = this.#keys;
    const mask = keys.length - 1;
    let place = this.#homeOf(key);
    while (keys[place] !== key && keys[place] !== EMPTY) place = (place + 1) & mask;
    return place;
  }

  #grow(): void {
    const keys = this.#keys;
    const values = this.#values;
    const capacity = 2 * keys.length;
    this.#keys = new Float64Array(capacity).fill(EMPTY);
    this.#values = new Array(capacity).fill(undefined);
    this.#shift--;
    keys.forEach((key, i) => {
      if (key === EMPTY) return;
      const place = this.#placeOf(key);
      this.#keys[place] = key;
      this.#values[place] = values[i];
    });
  }
}
