// Caches recently written or read KeyValues so that hot keys do not reach the backend. The values
// are copied into one ring buffer. As separate objects they would retain the buffers that they are
// views of, and live just long enough to remain garbage until a full collection.
//
//   ring:  [ value 8 | value 9 | .. | rest of value 4 | value 5 | .. | value 7 | unused ]
//          0                        next                                       length
//
// A table that is direct-mapped by revision has the place of each value. A place is a cumulative
// byte offset, so it alone shows whether the value was overwritten.

import { copyToSlab } from '../../lib/base/slab.ts';
import { VALUE_CACHE_ITEM_BYTES_MAX, VALUE_CACHE_SLOTS } from './limits.ts';

/** No encoded KeyValue is smaller. */
const VALUE_BYTES_MIN = 16;

export class ValueCache {
  readonly #buffer: ArrayBuffer;
  readonly #ring: Uint8Array;
  /** Cumulative bytes used. The ring holds the most recent of them. */
  #end = 0;
  readonly #mains: Float64Array;
  readonly #subs: Uint32Array;
  readonly #places: Float64Array;
  readonly #lengths: Uint32Array;

  /** The memory becomes resident only when it is written. */
  constructor(sizeBytes: number) {
    const slots = slotCountFor(sizeBytes);
    this.#buffer = new ArrayBuffer(sizeBytes);
    this.#ring = new Uint8Array(this.#buffer);
    this.#mains = new Float64Array(slots);
    this.#subs = new Uint32Array(slots);
    this.#places = new Float64Array(slots);
    this.#lengths = new Uint32Array(slots);
  }

  /** Returns a short-lived copy of the value of a revision. */
  get(main: number, sub: number): Uint8Array | undefined {
    const slot = this.#slotOf(main, sub);
    if (this.#mains[slot] !== main || this.#subs[slot] !== sub) return undefined;
    const place = this.#places[slot] as number;
    const size = this.#ring.length;
    if (place < this.#end - size) return undefined;
    return copyToSlab(new Uint8Array(this.#buffer, place % size, this.#lengths[slot]));
  }

  /** Copies a value in, unless it is large or would take half of the ring. */
  add(main: number, sub: number, value: Uint8Array): void {
    const size = this.#ring.length;
    if (value.length > VALUE_CACHE_ITEM_BYTES_MAX || 2 * value.length >= size) return;
    const roomBytes = size - (this.#end % size);
    const place = value.length > roomBytes ? this.#end + roomBytes : this.#end;
    this.#ring.set(value, place % size);
    this.#end = place + value.length;
    const slot = this.#slotOf(main, sub);
    this.#mains[slot] = main;
    this.#subs[slot] = sub;
    this.#places[slot] = place;
    this.#lengths[slot] = value.length;
  }

  /** Called when the store is replaced. No record has the main revision 0. */
  clear(): void {
    this.#mains.fill(0);
  }

  #slotOf(main: number, sub: number): number {
    return (main + sub * 7919) & (this.#mains.length - 1);
  }
}

/** A power of two: as many slots as the ring can fill. */
function slotCountFor(sizeBytes: number): number {
  let slots = 1;
  while (slots < VALUE_CACHE_SLOTS && slots * VALUE_BYTES_MIN < sizeBytes) slots *= 2;
  return slots;
}
