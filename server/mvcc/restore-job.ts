// Rebuilds the index from stored records in slices, at startup and after receiving a snapshot. Also
// reads the compaction marks. etcd: server/storage/mvcc/kvstore.go restore.

import { assert } from '../../lib/base/assert.ts';
import type { Backend, RevisionRecord } from '../../lib/base/backend.ts';
import { isFullScan } from '../../lib/base/backend.ts';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import type { CompactMarks } from './checkpoint-reader.ts';
import type { IndexBuilder } from './index-builder.ts';
import type { KeyIndex } from './key-index.ts';
import { decodeMainRevision } from './stored-revision.ts';

/** Records read from the backend at once while the index is rebuilt; about 5 ms of work. */
const RESTORE_BATCH_RECORDS = 2000;

export const SCHEDULED_COMPACT_KEY: Uint8Array = utf8Bytes('scheduledCompactRev');
export const FINISHED_COMPACT_KEY: Uint8Array = utf8Bytes('finishedCompactRev');

/**
 * Called at the end of a restore, once for each live key with a lease. The callee may retain the
 * key.
 */
export type LeaseFound = (key: Uint8Array, lease: bigint) => void;

export interface Restored {
  readonly revision: number;
  /** -1 when the store was never compacted. */
  readonly finishedCompact: number;
  /** The compaction to run again, 0 when none is pending. */
  readonly scheduledCompact: number;
}

/** The compact revision stored under one of the two keys; -1 when absent. */
export function readCompactMark(backend: Backend, key: Uint8Array): number {
  const bytes = backend.get('meta', key);
  return bytes === undefined ? -1 : decodeMainRevision(bytes);
}

export function readCompactMarks(backend: Backend): CompactMarks {
  return {
    finished: readCompactMark(backend, FINISHED_COMPACT_KEY),
    scheduled: readCompactMark(backend, SCHEDULED_COMPACT_KEY),
  };
}

export class RestoreJob {
  readonly #backend: Backend;
  readonly #builder: IndexBuilder;
  readonly #onLease: LeaseFound | undefined;
  readonly #onDone: (restored: Restored) => void;
  #leaseWalk: IterableIterator<[number, bigint]> | undefined = undefined;
  #done = false;

  /** Reads the records that the builder does not have yet. */
  constructor(
    backend: Backend,
    builder: IndexBuilder,
    onDone: (restored: Restored) => void,
    onLease: LeaseFound | undefined,
  ) {
    this.#backend = backend;
    this.#builder = builder;
    this.#onDone = onDone;
    this.#onLease = onLease;
  }

  get done(): boolean {
    return this.#done;
  }

  /** The index as far as it is rebuilt. */
  get index(): KeyIndex {
    return this.#builder.index;
  }

  /** The start revision of the index checkpoint used, or 0. */
  get checkpointRevision(): number {
    return this.#builder.checkpointRevision;
  }

  /** Records read so far. */
  get recordCount(): number {
    return this.#builder.recordCount;
  }

  /** Reads one batch; true when the store is ready. Throws CorruptRecordError. */
  step(): boolean {
    if (this.#done) return true;
    if (this.#leaseWalk === undefined) this.#readBatch();
    else this.#attachBatch(this.#leaseWalk);
    return this.#done;
  }

  /** Runs to the end in one go: tools and tests. */
  run(): void {
    while (!this.step());
  }

  #readBatch(): void {
    const records = this.#backend.scanRevisions(
      this.#builder.nextMain,
      this.#builder.nextSub,
      Number.MAX_SAFE_INTEGER,
      RESTORE_BATCH_RECORDS,
    );
    for (let i = 0; i < records.length; i++) this.#builder.add(records[i] as RevisionRecord);
    if (!isFullScan(records, RESTORE_BATCH_RECORDS))
      this.#leaseWalk = this.#builder.leases.entries();
  }

  #attachBatch(walk: IterableIterator<[number, bigint]>): void {
    for (let i = 0; i < RESTORE_BATCH_RECORDS; i++) {
      const next = walk.next();
      if (next.done === true) {
        this.#finish();
        return;
      }
      const [row, lease] = next.value;
      assert(this.#builder.index.isLive(row), 'a key with a lease is live');
      this.#onLease?.(this.#builder.index.keyCopy(row), lease);
    }
  }

  /**
   * etcd: the revision is never below the compaction marks. All records of the newest revisions may
   * have been deleted by a compaction, even by one that did not get to write its end.
   */
  #finish(): void {
    this.#done = true;
    const { finished, scheduled } = readCompactMarks(this.#backend);
    this.#builder.leases.clear();
    this.#onDone({
      revision: Math.max(this.#builder.revision, finished, scheduled, 1),
      finishedCompact: finished,
      scheduledCompact: scheduled > finished ? scheduled : 0,
    });
  }
}
