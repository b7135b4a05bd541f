// Owns the requests that locks and elections are made of. Keys, comparisons and order are those of
// clientv3/concurrency, so that its users and ours stand in one queue. etcd:
// client/v3/concurrency/key.go, mutex.go, election.go.

import { concatBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  createCompare,
  createDeleteRangeRequest,
  createPutRequest,
  createRangeRequest,
  createRequestOp,
  type RangeRequest,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from '../../../lib/proto/gen/rpc.ts';

const SLASH = utf8Bytes('/');
/** The byte after the slash ends the range of everything below a name. */
const AFTER_SLASH = utf8Bytes('0');

/** All keys of a queue. */
export interface QueueRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export function queueRange(name: Uint8Array): QueueRange {
  return { key: concatBytes([name, SLASH]), rangeEnd: concatBytes([name, AFTER_SLASH]) };
}

/** etcd: "%x" of a signed number. */
export function contenderKey(name: Uint8Array, lease: bigint): Uint8Array {
  return concatBytes([name, utf8Bytes(`/${lease.toString(16)}`)]);
}

/** Who came first. */
export function frontRequest({ key, rangeEnd }: QueueRange): RangeRequest {
  return createRangeRequest({
    key,
    rangeEnd,
    sortOrder: SortOrder.ascend,
    sortTarget: SortTarget.create,
    limit: 1,
  });
}

/** The last one that came before `createRevision`. */
export function nextAheadRequest(
  { key, rangeEnd }: QueueRange,
  createRevision: number,
): RangeRequest {
  return createRangeRequest({
    key,
    rangeEnd,
    sortOrder: SortOrder.descend,
    sortTarget: SortTarget.create,
    limit: 1,
    keysOnly: true,
    maxCreateRevision: createRevision - 1,
  });
}

/** Creates the contender's key unless it is there, and tells who is in front. */
export function takePlaceRequest(
  queue: QueueRange,
  key: Uint8Array,
  { value, lease }: { readonly value: Uint8Array; readonly lease: bigint },
): TxnRequest {
  const front = createRequestOp({ requestRange: frontRequest(queue) });
  return {
    compare: [createdAt(key, 0)],
    success: [createRequestOp({ requestPut: createPutRequest({ key, value, lease }) }), front],
    failure: [createRequestOp({ requestRange: createRangeRequest({ key }) }), front],
  };
}

/** Changes a contender's value while it is still the same contender. */
export function proclaimRequest(
  key: Uint8Array,
  createRevision: number,
  { value, lease }: { readonly value: Uint8Array; readonly lease: bigint },
): TxnRequest {
  return {
    compare: [createdAt(key, createRevision)],
    success: [createRequestOp({ requestPut: createPutRequest({ key, value, lease }) })],
    failure: [],
  };
}

/** Deletes a contender's key, but not that of one that came later. */
export function leaveRequest(key: Uint8Array, createRevision: number): TxnRequest {
  return {
    compare: [createdAt(key, createRevision)],
    success: [createRequestOp({ requestDeleteRange: createDeleteRangeRequest({ key }) })],
    failure: [],
  };
}

function createdAt(key: Uint8Array, createRevision: number): Compare {
  return createCompare({
    key,
    result: CompareResult.equal,
    target: CompareTarget.create,
    createRevision,
  });
}
