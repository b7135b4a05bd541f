// Computes the details logged for a slow key-value call, on demand. etcd:
// server/etcdserver/api/v3rpc/interceptor.go logUnaryRequestStats, whose odd counts are kept.

import { escapeControls } from '../../lib/base/safe-text.ts';
import {
  type RequestOp,
  sizeDeleteRangeRequest,
  sizePutRequest,
  sizeRangeRequest,
  sizeRequestOp,
  type TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import { deleteRangeText, putText, rangeText, txnText } from '../../lib/proto/request-text.ts';
import type { Command } from '../apply/command.ts';
import type { ApplyResult, TxnResult } from '../apply/result.ts';
import { type CallStats, type CallSubject, UNKNOWN_STATS } from './grpc/types.ts';
import { isReadOnlyTxn } from './kv-checks.ts';

/** A key in a trace is cut to this; it is more than Kubernetes' usual ones. */
const TRACED_KEY_BYTES_MAX = 256;

/** `result` is undefined for a call that failed, and `responseBytes` zero. */
export function statsOf(
  command: Command,
  result: ApplyResult | undefined,
  responseBytes: number,
): CallStats {
  switch (command.kind) {
    case 'range':
      return {
        requestCount: 0,
        requestBytes: sizeRangeRequest(command.request),
        responseCount: result?.kind === 'range' ? result.count : 0,
        responseBytes,
        requestContent: rangeText(command.request),
      };
    case 'put':
      return {
        requestCount: 1,
        requestBytes: sizePutRequest(command.request),
        responseCount: 0,
        responseBytes,
        requestContent: putText(command.request),
      };
    case 'deleteRange':
      return {
        requestCount: 0,
        requestBytes: sizeDeleteRangeRequest(command.request),
        responseCount: result?.kind === 'deleteRange' ? result.deleted : 0,
        responseBytes,
        requestContent: deleteRangeText(command.request),
      };
    case 'txn':
      return txnStats(command.request, result?.kind === 'txn' ? result : undefined, responseBytes);
    default:
      return UNKNOWN_STATS;
  }
}

/** etcd: the operations of the branch that ran; nothing at all when the transaction failed. */
function txnStats(
  request: TxnRequest,
  result: TxnResult | undefined,
  responseBytes: number,
): CallStats {
  if (result === undefined) {
    return {
      requestCount: 0,
      requestBytes: 0,
      responseCount: 0,
      responseBytes: 0,
      requestContent: '',
    };
  }
  const ran: readonly RequestOp[] = result.succeeded ? request.success : request.failure;
  return {
    requestCount: ran.length,
    requestBytes: ran.reduce((sum, op) => sum + sizeRequestOp(op), 0),
    responseCount: 0,
    responseBytes,
    requestContent: txnText(request),
  };
}

/** etcd: the fields of the traces in etcdserver/v3_server.go and etcdserver/txn. */
export function traceSubjectOf(command: Command, result: ApplyResult | undefined): CallSubject {
  const subject = (operation: string, detail: CallSubject['detail']): CallSubject => ({
    operation,
    detail:
      result !== undefined && 'revision' in result
        ? { ...detail, response_revision: result.revision }
        : detail,
  });
  switch (command.kind) {
    case 'range':
      return subject('range', {
        range_begin: keyText(command.request.key),
        range_end: keyText(command.request.rangeEnd),
        ...(result?.kind === 'range' && { response_count: result.kvs.length }),
      });
    case 'put':
      return subject('put', {
        key: keyText(command.request.key),
        req_size: sizePutRequest(command.request),
      });
    case 'deleteRange':
      return subject('delete_range', {
        key: keyText(command.request.key),
        range_end: keyText(command.request.rangeEnd),
      });
    case 'txn':
      return subject('transaction', {
        ...txnKeysOf(command.request),
        read_only: isReadOnlyTxn(command.request),
        ...(result?.kind === 'txn' && { number_of_response: result.responses.length }),
      });
    case 'leaseRevoke': {
      const keys = result?.kind === 'leaseRevoke' ? result.keys : undefined;
      const first = keys?.length ? keys.at(0) : undefined;
      return subject('lease_revoke', {
        lease: BigInt.asUintN(64, command.request.id).toString(16).padStart(16, '0'),
        ...(first && { key: keyText(first), deleted: keys?.length ?? 0 }),
      });
    }
    default:
      return subject(command.kind, {});
  }
}

/** Names the first range of a transaction, which is its likely cost, or else its first key. */
function txnKeysOf(request: TxnRequest): CallSubject['detail'] {
  const targets = targetsOf(request);
  const target = targets.find(({ rangeEnd }) => rangeEnd?.length) ?? targets[0];
  if (target === undefined) return {};
  const { key, rangeEnd } = target;
  return { key: keyText(key), ...(rangeEnd?.length ? { range_end: keyText(rangeEnd) } : {}) };
}

function targetsOf(txn: TxnRequest): { key: Uint8Array; rangeEnd?: Uint8Array }[] {
  const ofOps = [...txn.success, ...txn.failure].flatMap((op) =>
    op.requestTxn
      ? targetsOf(op.requestTxn)
      : (op.requestRange ?? op.requestDeleteRange ?? op.requestPut ?? []),
  );
  return [...ofOps, ...txn.compare];
}

function keyText(key: Uint8Array): string {
  return escapeControls(Buffer.from(key.subarray(0, TRACED_KEY_BYTES_MAX)).toString());
}
