// The HPACK dynamic table (RFC 7541 sections 2.3.2 and 4), stored as a ring so that entries never
// move. The oldest are evicted to fit the size. `version` changes with the contents, so that caches
// can detect staleness.

import { FIELD_OVERHEAD_BYTES, type FieldEntry } from './hpack-field.ts';

export class DynamicTable {
  readonly #ring: (FieldEntry | undefined)[];
  readonly #mask: number;
  /** Slot that the next entry takes. */
  #next = 0;
  #count = 0;
  #sizeBytes = 0;
  #sizeBytesMax: number;
  #version = 0;

  /** `sizeBytesLimit` is the upper bound for later resizes. */
  constructor(sizeBytesLimit: number) {
    let slots = 1;
    while (slots * FIELD_OVERHEAD_BYTES <= sizeBytesLimit) slots *= 2;
    this.#ring = new Array<FieldEntry | undefined>(slots).fill(undefined);
    this.#mask = slots - 1;
    this.#sizeBytesMax = sizeBytesLimit;
  }

  get count(): number {
    return this.#count;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get sizeBytesMax(): number {
    return this.#sizeBytesMax;
  }

  get version(): number {
    return this.#version;
  }

  /**
   * The entry inserted `age` insertions before the newest (0 is the newest), if it is still there.
   */
  get(age: number): FieldEntry | undefined {
    if (age >= this.#count) return undefined;
    return this.#ring[(this.#next - 1 - age) & this.#mask];
  }

  /** Adds an entry, evicting old ones as needed. An entry larger than the table empties it. */
  insert(entry: FieldEntry): void {
    this.#version++;
    const room = this.#sizeBytesMax - entry.sizeBytes;
    this.#evictTo(Math.max(room, 0));
    if (room < 0) return;
    this.#ring[this.#next] = entry;
    this.#next = (this.#next + 1) & this.#mask;
    this.#count++;
    this.#sizeBytes += entry.sizeBytes;
  }

  resize(sizeBytesMax: number): void {
    this.#version++;
    this.#sizeBytesMax = sizeBytesMax;
    this.#evictTo(sizeBytesMax);
  }

  #evictTo(sizeBytes: number): void {
    while (this.#sizeBytes > sizeBytes) {
      const oldest = (this.#next - this.#count) & this.#mask;
      const entry = this.#ring[oldest] as FieldEntry;
      this.#ring[oldest] = undefined;
      this.#count--;
      this.#sizeBytes -= entry.sizeBytes;
    }
  }
}
