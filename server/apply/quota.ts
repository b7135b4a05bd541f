// Computes a request's cost against the storage quota. It is deliberately an estimate, because it
// must be equal on every member. etcd: server/storage/quota.go.

import type { PutRequest, RequestOp, TxnRequest } from '../../lib/proto/gen/rpc.ts';
import type { Command } from './command.ts';

/** etcd: the overhead per key, in addition to key and value bytes. */
const KEY_OVERHEAD_BYTES = 256;
const LEASE_OVERHEAD_BYTES = 64;

/** The bytes that a command may add to the store. */
export function commandCost(command: Command): number {
  switch (command.kind) {
    case 'put':
      return putCost(command.request);
    case 'txn':
      return txnCost(command.request);
    case 'leaseGrant':
      return LEASE_OVERHEAD_BYTES;
    default:
      return 0;
  }
}

function putCost(request: PutRequest): number {
  return KEY_OVERHEAD_BYTES + request.key.length + request.value.length;
}

/** The cost of the more expensive branch. */
export function txnCost(request: TxnRequest): number {
  return Math.max(branchCost(request.success), branchCost(request.failure));
}

function branchCost(ops: readonly RequestOp[]): number {
  let cost = 0;
  for (const op of ops) {
    if (op.requestPut !== undefined) cost += putCost(op.requestPut);
    else if (op.requestTxn !== undefined) cost += txnCost(op.requestTxn);
  }
  return cost;
}
