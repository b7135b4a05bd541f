// A list of block entries as bytes: the form in memory, on disk and between threads. An entry is
// its first and last revision as four doubles, then count, size and checksum as u32; little endian.

import { assert } from '../../../lib/base/assert.ts';
import { isBefore } from '../../../lib/base/revision-key.ts';
import type { BlockEntry } from './block.ts';

const ENTRY_BYTES = 44;

export class EntryList {
  #bytes: Uint8Array;
  #view: DataView;
  #length: number;

  /** Takes over the `bytes` of another list. */
  constructor(bytes: Uint8Array = new Uint8Array(0)) {
    assert(bytes.length % ENTRY_BYTES === 0, 'a list has whole entries');
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#length = bytes.length / ENTRY_BYTES;
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length * ENTRY_BYTES);
  }

  at(i: number): BlockEntry {
    const view = this.#view;
    const at = i * ENTRY_BYTES;
    return {
      firstMain: view.getFloat64(at, true),
      firstSub: view.getFloat64(at + 8, true),
      lastMain: view.getFloat64(at + 16, true),
      lastSub: view.getFloat64(at + 24, true),
      count: view.getUint32(at + 32, true),
      payloadBytes: view.getUint32(at + 36, true),
      crc: view.getUint32(at + 40, true),
    };
  }

  toArray(): BlockEntry[] {
    return Array.from({ length: this.#length }, (_, i) => this.at(i));
  }

  endsBefore(i: number, main: number, sub: number): boolean {
    const view = this.#view;
    const at = i * ENTRY_BYTES;
    return isBefore(view.getFloat64(at + 16, true), view.getFloat64(at + 24, true), main, sub);
  }

  /** The first entry that ends at or after a revision; `length` if there is none. */
  firstFrom(main: number, sub: number): number {
    let low = 0;
    let high = this.#length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.endsBefore(middle, main, sub)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  push(entry: BlockEntry): void {
    this.#reserve(this.#length + 1);
    this.#set(this.#length++, entry);
  }

  splice(start: number, count: number, added: readonly BlockEntry[]): void {
    const length = this.#length - count + added.length;
    this.#reserve(length);
    this.#bytes.copyWithin(
      (start + added.length) * ENTRY_BYTES,
      (start + count) * ENTRY_BYTES,
      this.#length * ENTRY_BYTES,
    );
    this.#length = length;
    for (const [i, entry] of added.entries()) this.#set(start + i, entry);
  }

  #set(i: number, entry: BlockEntry): void {
    const view = this.#view;
    const at = i * ENTRY_BYTES;
    view.setFloat64(at, entry.firstMain, true);
    view.setFloat64(at + 8, entry.firstSub, true);
    view.setFloat64(at + 16, entry.lastMain, true);
    view.setFloat64(at + 24, entry.lastSub, true);
    view.setUint32(at + 32, entry.count, true);
    view.setUint32(at + 36, entry.payloadBytes, true);
    view.setUint32(at + 40, entry.crc, true);
  }

  #reserve(length: number): void {
    if (length * ENTRY_BYTES <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(length, 2 * this.#length) * ENTRY_BYTES);
    grown.set(this.bytes);
    this.#bytes = grown;
    this.#view = new DataView(grown.buffer);
  }
}
