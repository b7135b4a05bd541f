// The revisions of the pending batch, which reads must see before they are written. They arrive in
// order, so puts are parallel lists with binary search and need no per-record hashing or
// allocation. Deletions come only from compaction and are a set.

import { at } from '../../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { sizeOfRecords } from '../../../../lib/base/backend.ts';
import { STORE_READ_BYTES } from '../../../../lib/base/limits.ts';
import type { Layout, RecordName } from './layout.ts';
import { RevisionSet } from './revision-set.ts';

export class StagedRevisions {
  readonly deletions: RecordName[] = [];
  readonly #mains: number[];
  readonly #subs: number[];
  readonly #tombstones: boolean[];
  readonly #values: Uint8Array[];
  readonly #deleted: RevisionSet;

  constructor() {
    this.#mains = [];
    this.#subs = [];
    this.#tombstones = [];
    this.#values = [];
    this.#deleted = new RevisionSet();
  }

  get isEmpty(): boolean {
    return this.#mains.length === 0 && this.#deleted.isEmpty;
  }

  clear(): void {
    this.#mains.length = 0;
    this.#subs.length = 0;
    this.#tombstones.length = 0;
    this.#values.length = 0;
    this.#deleted.clear();
    this.deletions.length = 0;
  }

  put(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.#mains.push(main);
    this.#subs.push(sub);
    this.#tombstones.push(tombstone);
    this.#values.push(value);
  }

  delete(main: number, sub: number, tombstone: boolean): void {
    this.#deleted.add(main, sub, tombstone);
    this.deletions.push({ main, sub, tombstone });
  }

  writeTo(layout: Layout): void {
    layout.remove(this.deletions);
    for (let i = 0; i < this.#mains.length; i++) {
      const main = this.#mains[i] as number;
      const sub = this.#subs[i] as number;
      const tombstone = this.#tombstones[i] as boolean;
      if (this.isDeleted(main, sub, tombstone)) continue;
      layout.append(main, sub, tombstone, this.#values[i] as Uint8Array);
    }
    layout.write();
  }

  isDeleted(main: number, sub: number, tombstone: boolean): boolean {
    return this.#deleted.has(main, sub, tombstone);
  }

  /** The staged value of exactly this record, whether deleted later or not. */
  find(main: number, sub: number, tombstone: boolean): Uint8Array | undefined {
    if (this.#mains.length === 0 || main < at(this.#mains, 0)) return undefined;
    const index = this.#firstFrom(main, sub);
    if (this.#mains[index] !== main || this.#subs[index] !== sub) return undefined;
    return this.#tombstones[index] === tombstone ? this.#values[index] : undefined;
  }

  /** Appends a scan's staged records after the committed ones, up to `limit`. */
  appendTo(
    records: RevisionRecord[],
    range: { fromMain: number; fromSub: number; toMain: number; limit: number },
  ): void {
    let index = this.#firstFrom(range.fromMain, range.fromSub);
    let sizeBytes = index < this.#mains.length ? sizeOfRecords(records) : 0;
    for (; index < this.#mains.length && records.length < range.limit; index++) {
      const main = at(this.#mains, index);
      if (main > range.toMain || sizeBytes >= STORE_READ_BYTES) return;
      const sub = at(this.#subs, index);
      const tombstone = at(this.#tombstones, index);
      if (this.isDeleted(main, sub, tombstone)) continue;
      records.push({ main, sub, tombstone, value: at(this.#values, index) });
      sizeBytes += at(this.#values, index).length;
    }
  }

  /** Index of the first staged put at or after the revision. */
  #firstFrom(main: number, sub: number): number {
    let low = 0;
    let high = this.#mains.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const middleMain = at(this.#mains, middle);
      const before = middleMain < main || (middleMain === main && at(this.#subs, middle) < sub);
      if (before) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
