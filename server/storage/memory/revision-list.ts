// The "key" bucket in memory, in revision order. Deleted records stay in the list until they exceed
// half of it, so a compaction does not shift the list on every delete.

import { at } from '../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../lib/base/backend.ts';
import { countBefore } from '../../../lib/base/count-before.ts';
import { STORE_READ_BYTES } from '../../../lib/base/limits.ts';

export class RevisionList {
  #records: RevisionRecord[] = [];
  readonly #deleted: Set<RevisionRecord> = new Set();

  /** Its revision must be the highest. */
  push(record: RevisionRecord): void {
    this.#records.push(record);
  }

  pop(): void {
    this.#records.pop();
  }

  delete(record: RevisionRecord): void {
    this.#deleted.add(record);
  }

  /** Only before the next `sweep`. */
  undelete(record: RevisionRecord): void {
    this.#deleted.delete(record);
  }

  sweep(): void {
    if (2 * this.#deleted.size <= this.#records.length) return;
    this.#records = this.all();
    this.#deleted.clear();
  }

  all(): RevisionRecord[] {
    return this.#records.filter((record) => !this.#deleted.has(record));
  }

  find(main: number, sub: number, tombstone: boolean): RevisionRecord | undefined {
    const record = this.#records[this.#placeOf(main, sub)];
    const isIt = record?.main === main && record.sub === sub && record.tombstone === tombstone;
    return isIt && !this.#deleted.has(record) ? record : undefined;
  }

  scan(fromMain: number, fromSub: number, toMain: number, limit: number): RevisionRecord[] {
    const found: RevisionRecord[] = [];
    let sizeBytes = 0;
    for (let i = this.#placeOf(fromMain, fromSub); found.length < limit; i++) {
      const record = this.#records[i];
      if (record === undefined || record.main > toMain || sizeBytes >= STORE_READ_BYTES) break;
      if (this.#deleted.has(record)) continue;
      found.push(record);
      sizeBytes += record.value.length;
    }
    return found;
  }

  /** The position of the first record at or after a revision. */
  #placeOf(main: number, sub: number): number {
    return countBefore(this.#records.length, (i) => {
      const record = at(this.#records, i);
      return (record.main - main || record.sub - sub) < 0;
    });
  }
}
