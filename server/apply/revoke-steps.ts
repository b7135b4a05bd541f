// Revokes a lease with many keys in steps. Equivalent to Lessor.revoke and KeyWriter.deleteKeys:
// keys are deleted in order, in one revision.

import { noteRowsSize } from '../../lib/proto/row-bytes.ts';
import { sizeBytes } from '../../lib/proto/writer.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { Applied, Steps } from './apply-job.ts';
import type { KeyWriter } from './key-writer.ts';
import { APPLY_ROWS_MAX, DELETE_SLICE_KEYS, SORT_SLICE_ROWS } from './limits.ts';
import { PackedKeys } from './packed-keys.ts';
import { prefixNumber, RowSort } from './row-sort.ts';

export function* revokeInSteps(
  store: MvccStore,
  lessor: Lessor,
  writer: KeyWriter,
  id: bigint,
): Steps<Applied> {
  const keys = new PackedKeys();
  const order = yield* orderOfKeys(lessor, id, keys);
  const txn = store.beginWrite();
  for (let i = 0; i < order.length; i++) {
    writer.deleteKey(txn, keys.at(order[i] as number));
    if (i % DELETE_SLICE_KEYS !== DELETE_SLICE_KEYS - 1) continue;
    txn.passOn();
    yield;
  }
  // The lease record must be deleted with the final part of the transaction.
  txn.passOn();
  lessor.revoke(id);
  txn.end();
  const sorted = {
    length: order.length,
    at: (i: number): Uint8Array => keys.at(order[i] as number),
  };
  return {
    outcome: { kind: 'leaseRevoke', keys: sorted, revision: store.revision },
    response: undefined,
  };
}

/** Collects a lease's keys into `keys` and returns their sort order. */
function* orderOfKeys(lessor: Lessor, id: bigint, keys: PackedKeys): Steps<Uint32Array> {
  let next = lessor.readKeys(id, undefined, APPLY_ROWS_MAX, keys);
  for (; next !== undefined; next = lessor.readKeys(id, next, APPLY_ROWS_MAX, keys)) yield;
  return yield* orderInSteps(keys);
}

/** Returns a lease's keys, sorted. Throws leaseNotFound if it is revoked in the meantime. */
export function* keysInSteps(lessor: Lessor, id: bigint): Steps<Uint8Array[]> {
  let keys = new PackedKeys();
  if (!(yield* lessor.walkKeys(id, keys))) {
    // This way visits the keys of all leases, but allows changes in between.
    keys = new PackedKeys();
    for (let part = 0; lessor.readPart(id, part, keys); part++) yield;
  }
  const order = yield* orderInSteps(keys);
  const sorted = new Array<Uint8Array>(keys.length);
  let size = 0;
  for (let i = 0; i < order.length; i++) {
    const key = keys.at(order[i] as number);
    sorted[i] = key;
    size += 1 + sizeBytes(key);
    if (i % APPLY_ROWS_MAX === 0) yield;
  }
  noteRowsSize(sorted, size);
  return sorted;
}

function* orderInSteps(keys: PackedKeys): Steps<Uint32Array> {
  const prefixes = new Float64Array(keys.length);
  for (let i = 0; i < keys.length; i++) {
    prefixes[i] = prefixNumber(keys.at(i));
    if (i % SORT_SLICE_ROWS === 0) yield;
  }
  const sort = new RowSort(prefixes, keys.length, 1, keys);
  while (!sort.step(SORT_SLICE_ROWS)) yield;
  return sort.order;
}
