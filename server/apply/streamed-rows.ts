// Rows that stay in the store until they are sent. Their size is measured first, because gRPC sends
// a message's length before its bytes.

import { assert, at } from '../../lib/base/assert.ts';
import { sizeUint32 } from '../../lib/proto/writer.ts';
import type { RevisionColumns } from '../mvcc/revision-columns.ts';
import type { RevisionPin } from '../mvcc/revision-pins.ts';
import type { MvccStore } from '../mvcc/store.ts';
import {
  READ_SLICE_BYTES,
  READ_SLICE_KEYS,
  READ_SLICE_VALUES,
  STREAMED_BATCH_ROWS,
} from './limits.ts';
import { loadKeys, sizeOfKey, withoutValue } from './range.ts';

/** What a response shows of a record. `withoutValue` has the lease, which the index lacks. */
export type RowForm = 'whole' | 'key' | 'withoutValue';

/** Each batch is little work, and may be empty. */
export type RowBatches = Generator<readonly Uint8Array[], void, undefined>;

export interface StreamedRowsFacts {
  readonly length: number;
  /** Their size as a repeated field. */
  readonly sizeBytes: number;
  /** A revision that has all the records. */
  readonly revision: number;
  /** Memory that is needed until the last row is sent: the order of a sorted range. */
  readonly heldBytes: number;
}

/** Valid only in the callback that receives them, unless they are pinned there. */
export class StreamedRows implements StreamedRowsFacts {
  readonly length: number;
  readonly sizeBytes: number;
  readonly revision: number;
  readonly heldBytes: number;
  /** Starts at the first row each time. */
  readonly batches: () => RowBatches;
  readonly #store: MvccStore;

  constructor(store: MvccStore, facts: StreamedRowsFacts, batches: () => RowBatches) {
    this.length = facts.length;
    this.sizeBytes = facts.sizeBytes;
    this.revision = facts.revision;
    this.heldBytes = facts.heldBytes;
    this.batches = batches;
    this.#store = store;
  }

  pin(): RevisionPin {
    return this.#store.pin(this.revision);
  }

  *[Symbol.iterator](): Generator<Uint8Array, void, undefined> {
    for (const batch of this.batches()) yield* batch;
  }
}

/** Loads the first `count` rows of a select, batch by batch. */
export function* loadBatches(
  store: MvccStore,
  columns: RevisionColumns,
  count: number,
  form: RowForm,
): RowBatches {
  for (let from = 0; from < count;) {
    const to = batchEnd(store, columns, from, Math.min(count, from + STREAMED_BATCH_ROWS));
    const batch = loadBatch(store, columns, from, to, form);
    from += batch.length;
    yield batch;
  }
}

/** Rows of unknown size count as empty, and the store's own bound on a read applies to them. */
function batchEnd(store: MvccStore, columns: RevisionColumns, from: number, to: number): number {
  let end = from;
  for (let sizeBytes = 0; end < to && sizeBytes < READ_SLICE_BYTES; end++) {
    sizeBytes += store.knownSize(columns, end);
  }
  return end;
}

/** May end before `to`. */
function loadBatch(
  store: MvccStore,
  columns: RevisionColumns,
  from: number,
  to: number,
  form: RowForm,
): Uint8Array[] {
  const batch: Uint8Array[] = [];
  if (form === 'key') loadKeys(store, columns, from, to, batch);
  else store.loadSome(columns, from, to, batch);
  assert(
    batch.length > 0 && batch.length <= to - from,
    'a batch has some of its rows, and no more',
  );
  return form === 'withoutValue' ? batch.map(withoutValue) : batch;
}

/** Adds up the size of rows. It reads only those whose size the index does not know. */
export class RowMeter {
  count = 0;
  sizeBytes = 0;
  readonly #store: MvccStore;
  readonly #form: RowForm;

  constructor(store: MvccStore, form: RowForm) {
    this.#store = store;
    this.#form = form;
  }

  /** Measures one step's worth of the rows [from, to), and returns the first that is left. */
  add(columns: RevisionColumns, from: number, to: number): number {
    const end = Math.min(to, from + READ_SLICE_KEYS);
    for (let i = from; i < end; i++) {
      const sizeBytes = this.#knownSize(columns, i);
      if (sizeBytes === 0) return this.#read(columns, i, end);
      this.#count(sizeBytes);
    }
    return end;
  }

  #knownSize(columns: RevisionColumns, i: number): number {
    if (this.#form === 'whole') return this.#store.knownSize(columns, i);
    return this.#form === 'key' ? sizeOfKey(this.#store, columns, i) : 0;
  }

  #read(columns: RevisionColumns, from: number, to: number): number {
    const last = Math.min(to, from + READ_SLICE_VALUES);
    let end = from + 1;
    while (end < last && this.#knownSize(columns, end) === 0) end++;
    const batch = loadBatch(this.#store, columns, from, end, this.#form);
    for (let i = 0; i < batch.length; i++) {
      const { length } = at(batch, i);
      if (this.#form === 'whole') this.#store.noteSize(columns, from + i, length);
      this.#count(length);
    }
    return from + batch.length;
  }

  #count(sizeBytes: number): void {
    this.count++;
    this.sizeBytes += 1 + sizeUint32(sizeBytes) + sizeBytes;
  }
}
