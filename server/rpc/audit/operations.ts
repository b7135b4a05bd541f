// The keys of the requests whose effect only the outcome shows: transactions and lease revocations.

import { compareBytes, EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { countBefore } from '../../../lib/base/count-before.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import type { RequestOp, TxnRequest } from '../../../lib/proto/gen/rpc.ts';
import { decodeTxnRequest } from '../../../lib/proto/gen/rpc.ts';
import type { ApplyResult, LeaseRevokeResult, OpResult, TxnResult } from '../../apply/result.ts';
import { hasMoreOps } from '../txn-size.ts';
import type { AuditRange, AuditSubject } from './audit-event.ts';
import { AUDIT_RANGES_MAX } from './limits.ts';

export const ANY_KEY: AuditRange = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

export function describeTxn(message: Uint8Array, opsMax: number): Partial<AuditSubject> {
  // Too large to decode twice: it counts as a read and a write of any key.
  if (hasMoreOps(message, opsMax)) return { ranges: [{ ...ANY_KEY, prevKv: true }] };
  // The message's buffer is reused before the response.
  const request = decodeTxnRequest(copyToSlab(message));
  const ranges = operationsOf(request, undefined);
  return {
    kind: ranges[0]?.kind ?? 'read',
    ranges,
    refine: (result) => (result.kind === 'txn' ? operationsOf(request, result) : ranges),
  };
}

/** Lists the operations that ran, or those of all branches without a result. Writes come first. */
function operationsOf(request: TxnRequest, outcome: TxnResult | undefined): AuditRange[] {
  const writes: AuditRange[] = [];
  const reads: AuditRange[] = [];
  const visit = (txn: TxnRequest, result: OpResult | undefined, outer?: string): void => {
    const ran = result?.kind === 'txn' ? result : undefined;
    for (const { key, rangeEnd } of txn.compare)
      reads.push({ kind: 'read', op: 'compare', key, rangeEnd });
    for (const branch of ['success', 'failure'] as const) {
      if (ran !== undefined && ran.succeeded !== (branch === 'success')) continue;
      for (const [i, op] of txn[branch].entries()) add(op, ran?.responses[i], outer ?? branch);
    }
  };
  const add = (op: RequestOp, result: OpResult | undefined, branch: string): void => {
    const { requestPut: put, requestDeleteRange: del, requestRange: get, requestTxn } = op;
    if (put) writes.push({ kind: 'write', op: `${branch} put`, key: put.key, prevKv: put.prevKv });
    if (del)
      writes.push({
        kind: 'write',
        op: `${branch} delete`,
        key: del.key,
        rangeEnd: del.rangeEnd,
        prevKv: del.prevKv,
      });
    if (get)
      reads.push({ kind: 'read', op: `${branch} range`, key: get.key, rangeEnd: get.rangeEnd });
    if (requestTxn) visit(requestTxn, result, branch);
  };
  visit(request, outcome);
  return writes.concat(reads);
}

/**
 * The keys that a revocation deleted. There may be millions, so it returns only as many after each
 * bound as fit into a line; the policy treats all keys between two bounds alike.
 */
export function revokedKeys(result: ApplyResult, bounds: readonly Uint8Array[]): AuditRange[] {
  if (result.kind !== 'leaseRevoke') return [];
  const { keys } = result;
  const ranges: AuditRange[] = [];
  let next = 0;
  for (const bound of bounds) {
    const first = firstFrom(keys, bound);
    const end = Math.min(keys.length, first + AUDIT_RANGES_MAX + 1);
    for (next = Math.max(next, first); next < end; next++) {
      ranges.push({ op: 'delete', key: keys.at(next) ?? EMPTY_BYTES });
    }
  }
  return ranges;
}

function firstFrom(keys: LeaseRevokeResult['keys'], bound: Uint8Array): number {
  return countBefore(keys.length, (i) => compareBytes(keys.at(i) ?? EMPTY_BYTES, bound) < 0);
}
