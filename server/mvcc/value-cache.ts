// Caches recently written or read KeyValues so that hot keys do not reach the backend. The table is
// direct-mapped by revision: a newer value overwrites its slot, and consecutive revisions get
// different slots. Written values are stored as bytes (written-values.ts), since most are never
// read. A value that is read again soon (recent-reads.ts) is retained as an object, and a ring of
// slots evicts those in FIFO order. An evicted object stays in memory until a full collection.

import { Slab } from '../../lib/base/slab.ts';
import { VALUE_CACHE_ITEM_BYTES_MAX, VALUE_CACHE_SLOTS } from './limits.ts';
import { RecentReads } from './recent-reads.ts';
import { NO_PLACE, WrittenValues } from './written-values.ts';

/** No encoded KeyValue is smaller. */
const VALUE_BYTES_MIN = 16;

export class ValueCache {
  readonly #budgetBytes: number;
  readonly #slots: number;
  readonly #mains: Float64Array;
  readonly #subs: Uint32Array;
  /** Values that were read. */
  readonly #values: (Uint8Array | undefined)[];
  /** Holds their bytes, since the value of a read may be a view of a much larger buffer. */
  readonly #slab: Slab = new Slab();
  readonly #recent: RecentReads;
  /** Values that were written: where they are, and how long. */
  readonly #written: WrittenValues;
  readonly #places: Float64Array;
  readonly #lengths: Uint32Array;
  /** Slots in read order. A slot that was filled twice appears twice; see #order. */
  readonly #ring: Uint32Array;
  /** The ring position at which each slot was last filled. Its earlier positions are stale. */
  readonly #order: Uint32Array;
  #head = 0;
  #tail = 0;
  #bytes = 0;

  /** The budget is split evenly between read and written values. */
  constructor(budgetBytes: number) {
    this.#budgetBytes = budgetBytes >>> 1;
    this.#slots = slotCountFor(budgetBytes);
    this.#mains = new Float64Array(this.#slots);
    this.#subs = new Uint32Array(this.#slots);
    this.#values = new Array(this.#slots).fill(undefined);
    this.#recent = new RecentReads(this.#slots, this.#budgetBytes);
    this.#written = new WrittenValues(budgetBytes >>> 1);
    this.#places = new Float64Array(this.#slots).fill(NO_PLACE);
    this.#lengths = new Uint32Array(this.#slots);
    this.#ring = new Uint32Array(this.#slots);
    this.#order = new Uint32Array(this.#slots);
  }

  /** Bytes of the values held because they were read. */
  get sizeBytes(): number {
    return this.#bytes;
  }

  get(main: number, sub: number): Uint8Array | undefined {
    const slot = slotOf(main, sub, this.#slots);
    if (this.#mains[slot] !== main || this.#subs[slot] !== sub) return undefined;
    return this.#values[slot] ?? this.#readWritten(slot);
  }

  /** Notes a value that was read from the backend, and retains a copy if the read is a repeat. */
  addRead(main: number, sub: number, value: Uint8Array): void {
    if (value.length > VALUE_CACHE_ITEM_BYTES_MAX || this.#budgetBytes === 0) return;
    if (!this.#recent.note(slotOf(main, sub, this.#slots), main, value.length)) return;
    const slot = this.#claim(main, sub);
    this.#places[slot] = NO_PLACE;
    this.#keep(slot, value);
  }

  /** Remembers a value that was written, by its bytes. */
  addWritten(main: number, sub: number, value: Uint8Array): void {
    if (value.length > VALUE_CACHE_ITEM_BYTES_MAX || this.#budgetBytes === 0) return;
    const slot = this.#claim(main, sub);
    this.#places[slot] = this.#written.add(value);
    this.#lengths[slot] = value.length;
  }

  /** Called when the store is replaced. */
  clear(): void {
    this.#values.fill(undefined);
    this.#places.fill(NO_PLACE);
    this.#mains.fill(0);
    this.#head = 0;
    this.#tail = 0;
    this.#bytes = 0;
  }

  /** Returns a revision's slot after evicting its previous value. */
  #claim(main: number, sub: number): number {
    const slot = slotOf(main, sub, this.#slots);
    const old = this.#values[slot];
    if (old !== undefined) {
      this.#bytes -= old.length;
      this.#values[slot] = undefined;
    }
    this.#mains[slot] = main;
    this.#subs[slot] = sub;
    return slot;
  }

  #readWritten(slot: number): Uint8Array | undefined {
    const value = this.#written.copy(this.#places[slot] as number, this.#lengths[slot] as number);
    if (value === undefined) return undefined;
    if (this.#recent.note(slot, this.#mains[slot] as number, value.length)) this.#keep(slot, value);
    return value;
  }

  #keep(slot: number, value: Uint8Array): void {
    this.#values[slot] = this.#slab.copy(value);
    this.#bytes += value.length;
    // Marked first: when the ring is full, the oldest position may be of this very slot.
    this.#order[slot] = this.#head;
    if (this.#head - this.#tail === this.#slots) this.#dropOldest();
    this.#ring[this.#head & (this.#slots - 1)] = slot;
    this.#head++;
    while (this.#bytes > this.#budgetBytes) this.#dropOldest();
  }

  #dropOldest(): void {
    const position = this.#tail++;
    const slot = this.#ring[position & (this.#slots - 1)] as number;
    const value = this.#values[slot];
    // Positions are kept modulo 2^32; a ring of 2^16 places cannot confuse two of them.
    if (value === undefined || this.#order[slot] !== position >>> 0) return;
    this.#bytes -= value.length;
    this.#values[slot] = undefined;
  }
}

/** A power of two: as many slots as the budget can fill. */
function slotCountFor(budgetBytes: number): number {
  let slots = 1;
  while (slots < VALUE_CACHE_SLOTS && slots * VALUE_BYTES_MIN < budgetBytes) slots *= 2;
  return slots;
}

function slotOf(main: number, sub: number, slots: number): number {
  return (main + sub * 7919) & (slots - 1);
}
