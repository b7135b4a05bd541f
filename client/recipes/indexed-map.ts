// Stores an informer's values by key and by index term.

/** Maps each index name to a function that returns the terms of a value. */
export type Indexes<Value> = Readonly<Record<string, (value: Value) => readonly string[]>>;

export class IndexedMap<Value> {
  readonly values: Map<string, Value> = new Map();
  readonly #indexes: Indexes<Value>;
  /** By index and term, then by key. */
  readonly #found: Map<string, Map<string, Value>> = new Map();
  /** Where each key is in #found. Terms cannot be recomputed, because callers may mutate values. */
  readonly #places: Map<string, readonly string[]> = new Map();

  constructor(indexes: Indexes<Value>) {
    this.#indexes = indexes;
  }

  /** If an index function throws, nothing is changed. */
  set(key: string, value: Value): void {
    const places = Object.entries(this.#indexes).flatMap(([index, termsOf]) =>
      termsOf(value).map((term) => placeOf(index, term)),
    );
    this.delete(key);
    this.values.set(key, value);
    if (places.length > 0) this.#places.set(key, places);
    for (const place of places)
      this.#found.set(place, (this.#found.get(place) ?? new Map()).set(key, value));
  }

  delete(key: string): void {
    for (const place of this.#places.get(key) ?? []) {
      const found = this.#found.get(place);
      found?.delete(key);
      if (found?.size === 0) this.#found.delete(place);
    }
    this.#places.delete(key);
    this.values.delete(key);
  }

  find(index: string, term: string): Value[] {
    if (!Object.hasOwn(this.#indexes, index)) throw new RangeError(`there is no index ${index}`);
    return [...(this.#found.get(placeOf(index, term))?.values() ?? [])];
  }
}

function placeOf(index: string, term: string): string {
  return `${index}\0${term}`;
}
