// Builds the requests for locks and elections. Keys, comparisons and order match
// clientv3/concurrency, so its users and ours share one queue. etcd: client/v3/concurrency/key.go,
// mutex.go, election.go.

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

/** Reads the oldest key in the queue. */
export function frontRequest({ key, rangeEnd }: QueueRange): RangeRequest {
  return createRangeRequest({
    key,
    rangeEnd,
    sortOrder: SortOrder.ascend,
    sortTarget: SortTarget.create,
    limit: 1,
  });
}

/** Reads the newest key created before `createRevision`. */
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

/** Creates the contender's key if it is missing, and reads the front of the queue. */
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

/** Updates a contender's value if its key was not deleted or recreated. */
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

/** Deletes a contender's key unless it was recreated. */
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
