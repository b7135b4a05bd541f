// Encoders for KV responses. Large responses are encoded in pieces.

import type { DeleteRangeResult, PutResult, RangeResult, TxnResult } from '../apply/result.ts';
import type { MessageEncoder } from './grpc/types.ts';
import {
  createRangeEncoder,
  sizeDeleteRange,
  sizePut,
  sizeTxn,
  writeDeleteRange,
  writePut,
  writeTxn,
} from './kv-responses.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import {
  deleteRangePieces,
  hasLargeRows,
  isLargeResponse,
  putPieces,
  rangePieces,
  streamOf,
  txnPieces,
} from './response-pieces.ts';

/** Encoders for the four KV responses, with this member's header. */
export interface KvEncoders {
  readonly range: MessageEncoder<RangeResult>;
  readonly put: MessageEncoder<PutResult>;
  readonly deleteRange: MessageEncoder<DeleteRangeResult>;
  readonly txn: MessageEncoder<TxnResult>;
}

export function createKvEncoders(header: ResponseHeaderWriter): KvEncoders {
  return {
    range: {
      ...createRangeEncoder(header),
      stream: (result) => streamOf(header, result, rangePieces),
      pieces: (result, sizeBytes) =>
        isLargeResponse(result, sizeBytes) || hasLargeRows(result, sizeBytes)
          ? rangePieces(header, result)
          : undefined,
    },
    put: {
      stream: (result) => streamOf(header, result, putPieces),
      sizeBytes: (result) => sizePut(header, result),
      write: (result, out, offset) => writePut(header, result, out, offset),
    },
    deleteRange: {
      stream: (result) => streamOf(header, result, deleteRangePieces),
      sizeBytes: (result) => sizeDeleteRange(header, result),
      write: (result, out, offset) => writeDeleteRange(header, result, out, offset),
      pieces: (result, sizeBytes) =>
        isLargeResponse(result, sizeBytes) ? deleteRangePieces(header, result) : undefined,
    },
    txn: {
      stream: (result) => streamOf(header, result, txnPieces),
      sizeBytes: (result) => sizeTxn(header, result),
      write: (result, out, offset) => writeTxn(header, result, out, offset),
      pieces: (result, sizeBytes) =>
        isLargeResponse(result, sizeBytes) ? txnPieces(header, result) : undefined,
    },
  };
}
