// Reads revisions, checking staged writes before committed ones.

import { at } from '../../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { isFullScan } from '../../../../lib/base/backend.ts';
import { STORE_READ_BYTES } from '../../../../lib/base/limits.ts';
import type { Layout, ScanRange } from './layout.ts';
import type { StagedRevisions } from './staged-revisions.ts';

export class RevisionReader {
  readonly #staged: StagedRevisions;

  constructor(staged: StagedRevisions) {
    this.#staged = staged;
  }

  get(layout: Layout, main: number, sub: number, tombstone: boolean): Uint8Array | undefined {
    if (this.#staged.isDeleted(main, sub, tombstone)) return undefined;
    return this.#staged.find(main, sub, tombstone) ?? layout.get(main, sub, tombstone);
  }

  getMany(
    layout: Layout,
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number,
  ): (Uint8Array | undefined)[] {
    const values = layout.getMany(mains, subs, bytesMax);
    if (this.#staged.isEmpty) return values;
    for (let i = 0; i < values.length; i++) {
      const main = at(mains, i);
      const sub = at(subs, i);
      if (this.#staged.isDeleted(main, sub, false)) values[i] = undefined;
      else values[i] ??= this.#staged.find(main, sub, false);
    }
    return values;
  }

  scan(layout: Layout, range: ScanRange): RevisionRecord[] {
    const staged = this.#staged;
    const records =
      staged.deletions.length === 0 ? layout.scan(range) : this.#scanLive(layout, range);
    staged.appendTo(records, range);
    // Several reads together can pass the byte limit.
    let sizeBytes = 0;
    let count = 0;
    while (count < records.length && sizeBytes < STORE_READ_BYTES) {
      sizeBytes += (records[count++] as RevisionRecord).value.length;
    }
    records.length = count;
    return records;
  }

  /** The committed records of a range without those whose deletion is staged. */
  #scanLive(layout: Layout, range: ScanRange): RevisionRecord[] {
    const records: RevisionRecord[] = [];
    for (let rest = range; ;) {
      const found = layout.scan(rest);
      for (const one of found) {
        if (!this.#staged.isDeleted(one.main, one.sub, one.tombstone)) records.push(one);
      }
      const last = found.at(-1);
      if (last === undefined || !isFullScan(found, rest.limit) || isFullScan(records, range.limit))
        return records;
      const limit = range.limit - records.length;
      rest = { ...range, fromMain: last.main, fromSub: last.sub + 1, limit };
    }
  }
}
