// The layout of formats 1 and 2: one RocksDB row for each revision, under etcd's key. A member
// serves from it until a defragmentation has copied the records into blocks.

import { at } from '../../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { isFullScan, sizeOfRecords } from '../../../../lib/base/backend.ts';
import {
  isRevisionKey,
  isTombstoneKey,
  mainOf,
  type Revision,
  RevisionKeyScratch,
  subOf,
} from '../../../../lib/base/revision-key.ts';
import { noteBuffers } from '../../../../lib/process/garbage.ts';
import { StoreFatalError } from '../errors.ts';
import type { Generation } from '../generations/generation.ts';
import type { Layout, RecordName, ScanRange } from './layout.ts';

export class RowLayout implements Layout {
  readonly #generation: Generation;
  readonly #key: RevisionKeyScratch = new RevisionKeyScratch();

  constructor(generation: Generation) {
    this.#generation = generation;
  }

  first(): Revision {
    return { main: 0, sub: 0 };
  }

  last(): Revision | undefined {
    const key = this.#generation.lastRevisionKey();
    return key && { main: mainOf(key), sub: subOf(key) };
  }

  get(main: number, sub: number, tombstone: boolean): Uint8Array | undefined {
    const [value] = this.#generation.getMany([this.#key.encode(main, sub, tombstone)]);
    noteBuffers(value?.length ?? 0);
    return value;
  }

  /** One by one, since this layout does not know the size of a row before it is read. */
  getMany(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number,
  ): (Uint8Array | undefined)[] {
    const values: (Uint8Array | undefined)[] = [];
    for (let i = 0, sizeBytes = 0; i < mains.length && sizeBytes < bytesMax; i++) {
      values.push(this.get(at(mains, i), at(subs, i), false));
      sizeBytes += values[i]?.length ?? 0;
    }
    return values;
  }

  scan({ fromMain, fromSub, toMain, limit }: ScanRange): RevisionRecord[] {
    if (limit === 0 || fromMain > toMain) return [];
    const to = toMain < Number.MAX_SAFE_INTEGER ? this.#keyOf(toMain + 1, 0) : undefined;
    const records: RevisionRecord[] = [];
    let from = this.#keyOf(fromMain, fromSub);
    // The binding counts the keys too, and so may end before the values are enough.
    while (!isFullScan(records, limit)) {
      const { rows, finished } = this.#generation.scan(from, to, limit - records.length);
      for (let i = 0; i < rows.length; i += 2)
        records.push(recordOfRow(at(rows, i), at(rows, i + 1)));
      const last = records.at(-1);
      if (finished || last === undefined) break;
      from = this.#keyOf(last.main, last.sub + 1);
    }
    noteBuffers(sizeOfRecords(records));
    return records;
  }

  remove(names: readonly RecordName[]): void {
    for (const { main, sub, tombstone } of names) {
      this.#generation.deleteRevision(this.#key.encode(main, sub, tombstone));
    }
  }

  append(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.#generation.putRevision(this.#key.encode(main, sub, tombstone), value);
  }

  write(): void {
    this.#generation.write();
  }

  #keyOf(main: number, sub: number): Uint8Array {
    return Buffer.from(this.#key.encode(main, sub, false));
  }
}

function recordOfRow(key: Uint8Array, value: Uint8Array): RevisionRecord {
  if (!isRevisionKey(key)) throw new StoreFatalError('the store holds a malformed revision');
  return { main: mainOf(key), sub: subOf(key), tombstone: isTombstoneKey(key), value };
}
