// Caches recently written or read KeyValues so that hot keys do not reach the backend. The table is
// direct-mapped by revision: a newer value overwrites its slot, and consecutive revisions get
// different slots. Written values are stored as bytes (written-values.ts), since most are never
// read. Read values are retained as returned, and a ring of slots evicts them in FIFO order to
// bound their size. A hot value goes round again, so that a list does not evict it.

import { Slab } from '../../lib/base/slab.ts';
import { NO_PLACE, WrittenValues } from './written-values.ts';

/** Slots of the value cache, a power of two; a slot costs 41 bytes. */
export const VALUE_CACHE_SLOTS: number = 1 << 16;

/** A cached value with this many hits is hot. A page that a few clients list has fewer. */
const HOT_VALUE_HITS = 8;

/** Hot values that one read may copy, which takes well under a millisecond for small ones. */
const RENEWED_VALUES_MAX = 256;

/** Values above this many bytes are not cached: RocksDB's own cost no longer dominates for them. */
export const VALUE_CACHE_ITEM_BYTES_MAX: number = 64 << 10;

/** No encoded KeyValue is smaller. */
const VALUE_BYTES_MIN = 16;

export class ValueCache {
  readonly #budgetBytes: number;
  readonly #slots: number;
  readonly #mains: Float64Array;
  readonly #subs: Uint32Array;
  /** Values that were read. */
  readonly #values: (Uint8Array | undefined)[];
  /** The hits of each slot since it was filled, up to HOT_VALUE_HITS. */
  readonly #hits: Uint8Array;
  /** For hot values, which would otherwise keep the buffers of evicted neighbours alive. */
  readonly #slab: Slab = new Slab();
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
    this.#hits = new Uint8Array(this.#slots);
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
    const hits = this.#hits[slot] as number;
    if (hits < HOT_VALUE_HITS) this.#hits[slot] = hits + 1;
    return this.#values[slot] ?? this.#readWritten(slot, hits > 0);
  }

  /** Remembers a value that was read; it must not change afterwards. */
  addRead(main: number, sub: number, value: Uint8Array): void {
    if (value.length > VALUE_CACHE_ITEM_BYTES_MAX || this.#budgetBytes === 0) return;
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
    this.#hits[slot] = 0;
    return slot;
  }

  /** A single read is usually that of the key's next update, so only a repeated one is retained. */
  #readWritten(slot: number, isRepeated: boolean): Uint8Array | undefined {
    const value = this.#written.copy(this.#places[slot] as number, this.#lengths[slot] as number);
    if (value !== undefined && isRepeated) this.#keep(slot, value);
    return value;
  }

  /** The slot must hold no value. */
  #keep(slot: number, value: Uint8Array): void {
    if (value.length > this.#budgetBytes) return;
    this.#bytes += value.length;
    let renewals = 0;
    while (this.#bytes > this.#budgetBytes || this.#head - this.#tail === this.#slots) {
      if (this.#passOldest(renewals < RENEWED_VALUES_MAX)) renewals++;
    }
    this.#append(slot, value);
  }

  #append(slot: number, value: Uint8Array): void {
    this.#values[slot] = value;
    this.#hits[slot] = 0;
    this.#order[slot] = this.#head;
    this.#ring[this.#head & (this.#slots - 1)] = slot;
    this.#head++;
  }

  /** Evicts the oldest value, or renews it and returns true. */
  #passOldest(mayRenew: boolean): boolean {
    const position = this.#tail++;
    const slot = this.#ring[position & (this.#slots - 1)] as number;
    const value = this.#values[slot];
    // Positions are kept modulo 2^32; a ring of 2^16 places cannot confuse two of them.
    if (value === undefined || this.#order[slot] !== position >>> 0) return false;
    if (mayRenew && this.#hits[slot] === HOT_VALUE_HITS) {
      this.#append(slot, this.#slab.copy(value));
      return true;
    }
    this.#bytes -= value.length;
    this.#values[slot] = undefined;
    return false;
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
