// Builds the index from records in ascending order: from the store, or as a snapshot arrives.

import type { RevisionRecord } from '../../lib/base/backend.ts';
import type { IndexCheckpoint } from './checkpoint-reader.ts';
import { KeyIndex } from './key-index.ts';
import { KeyValueReader } from './key-value.ts';

export class IndexBuilder {
  readonly index: KeyIndex;
  /** Lease of every live key that has one, by index row. */
  readonly leases: Map<number, bigint>;
  /** The index checkpoint's start revision, or 0. */
  readonly checkpointRevision: number;
  /** The lowest possible position of the next record. */
  nextMain: number;
  nextSub = 0;
  revision: number;
  recordCount = 0;
  readonly #reader: KeyValueReader = new KeyValueReader();
  /** The checkpoint may include records up to this revision. */
  readonly #checkpointEnd: number;

  /** With a checkpoint, only records after its start revision are needed. */
  constructor(checkpoint?: IndexCheckpoint) {
    this.index = checkpoint?.index ?? new KeyIndex();
    this.leases = checkpoint?.leases ?? new Map();
    this.#checkpointEnd = checkpoint?.ended ?? 0;
    this.checkpointRevision = checkpoint?.begun ?? 0;
    this.revision = checkpoint?.begun ?? 1;
    this.nextMain = this.checkpointRevision + 1;
  }

  /** Keeps no reference to the record. Throws CorruptRecordError. */
  add(record: RevisionRecord): void {
    this.nextMain = record.main;
    this.nextSub = record.sub + 1;
    this.revision = record.main;
    this.recordCount++;
    const reader = this.#reader;
    reader.read(record.value);
    if (record.main <= this.#checkpointEnd && this.#isInCheckpoint(record)) return;
    if (record.tombstone) {
      this.index.restoreTombstone(reader.key(), record.main, record.sub);
      if (this.leases.size > 0) this.leases.delete(this.index.find(reader.key()));
    } else {
      // etcdutl snapshot restore --bump-revision leaves an empty record. etcd treats it as a put of
      // the empty key, which no request can address, and includes it in every digest. Version 0
      // would mark it deleted.
      const version = Math.max(reader.version, 1);
      const row = this.index.restorePut(
        reader.key(),
        record.main,
        record.sub,
        reader.create,
        version,
      );
      if (reader.hasLease) this.leases.set(row, reader.lease());
      else if (this.leases.size > 0) this.leases.delete(row);
    }
  }

  /** True if the checkpoint's scan reached the key after this record was written. */
  #isInCheckpoint({ main, sub }: RevisionRecord): boolean {
    const row = this.index.find(this.#reader.key());
    return row !== 0 && this.index.isKnown(row, main, sub);
  }
}
