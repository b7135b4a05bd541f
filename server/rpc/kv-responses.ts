// The wire encoding of KV responses. Results hold KeyValues already encoded, so a response is a few
// varints around copied bytes. Field numbers are from rpc.proto.

import { sizeRows } from '../../lib/proto/row-bytes.ts';
import {
  copyBytes,
  sizeInt64,
  sizeUint32,
  writeInt64,
  writeUint32,
} from '../../lib/proto/writer.ts';
import type {
  DeleteRangeResult,
  OpResult,
  PutResult,
  RangeResult,
  TxnResult,
} from '../apply/result.ts';
import type { MessageEncoder } from './grpc/types.ts';

/** Encodes a full response header, the short one inside a transaction, or none. */
export interface HeaderEncoder {
  sizeBytes(revision: number): number;
  write(revision: number, out: Uint8Array, offset: number): number;
}

/** Creates a range encoder with the given header. */
export function createRangeEncoder(header: HeaderEncoder): MessageEncoder<RangeResult> {
  return {
    sizeBytes: (result) => sizeRange(header, result),
    write: (result, out, offset) => writeRange(header, result, out, offset),
  };
}

/** etcd: a response inside a transaction has a header with only the revision. */
export const INNER_HEADER: HeaderEncoder = {
  sizeBytes: (revision) => 2 + (revision === 0 ? 0 : 1 + sizeInt64(revision)),
  write: (revision, out, offset) => {
    out[offset] = 0x0a;
    if (revision === 0) {
      out[offset + 1] = 0;
      return offset + 2;
    }
    out[offset + 1] = 1 + sizeInt64(revision);
    out[offset + 2] = 0x18;
    return writeInt64(revision, out, offset + 3);
  },
};

/** etcd: a nested transaction's header is present but empty. */
export const EMPTY_HEADER: HeaderEncoder = {
  sizeBytes: () => 2,
  write: (_revision, out, offset) => {
    out[offset] = 0x0a;
    out[offset + 1] = 0;
    return offset + 2;
  },
};

export function sizeField(sizeBytes: number): number {
  return 1 + sizeUint32(sizeBytes) + sizeBytes;
}

export function writeField(
  tag: number,
  bytes: Uint8Array,
  out: Uint8Array,
  offset: number,
): number {
  out[offset] = tag;
  return copyBytes(bytes, out, writeUint32(bytes.length, out, offset + 1));
}

export function sizeRange(header: HeaderEncoder, result: RangeResult): number {
  let size = header.sizeBytes(result.revision);
  size += sizeRows(result.kvs);
  if (result.more) size += 2;
  if (result.count !== 0) size += 1 + sizeInt64(result.count);
  return size;
}

export function writeRange(
  header: HeaderEncoder,
  result: RangeResult,
  out: Uint8Array,
  offset: number,
): number {
  let o = writeRangeHead(header, result, out, offset);
  for (const kv of result.kvs) o = writeField(0x12, kv, out, o);
  return writeRangeTail(result, out, o);
}

/** Writes the fields before the rows. */
export function writeRangeHead(
  header: HeaderEncoder,
  result: RangeResult,
  out: Uint8Array,
  offset: number,
): number {
  return header.write(result.revision, out, offset);
}

/** Writes the fields after the rows. */
export function writeRangeTail(result: RangeResult, out: Uint8Array, offset: number): number {
  let o = offset;
  if (result.more) {
    out[o++] = 0x18;
    out[o++] = 1;
  }
  if (result.count !== 0) {
    out[o++] = 0x20;
    o = writeInt64(result.count, out, o);
  }
  return o;
}

export function sizePut(header: HeaderEncoder, result: PutResult): number {
  const size = header.sizeBytes(result.revision);
  const { prevKv } = result;
  if (prevKv === undefined) return size;
  return size + (prevKv instanceof Uint8Array ? sizeField(prevKv.length) : prevKv.sizeBytes);
}

export function writePut(
  header: HeaderEncoder,
  result: PutResult,
  out: Uint8Array,
  offset: number,
): number {
  let o = header.write(result.revision, out, offset);
  const { prevKv } = result;
  if (prevKv === undefined) return o;
  if (prevKv instanceof Uint8Array) return writeField(0x12, prevKv, out, o);
  for (const kv of prevKv) o = writeField(0x12, kv, out, o);
  return o;
}

export function sizeDeleteRange(header: HeaderEncoder, result: DeleteRangeResult): number {
  let size = header.sizeBytes(result.revision);
  if (result.deleted !== 0) size += 1 + sizeInt64(result.deleted);
  size += sizeRows(result.prevKvs);
  return size;
}

export function writeDeleteRange(
  header: HeaderEncoder,
  result: DeleteRangeResult,
  out: Uint8Array,
  offset: number,
): number {
  let o = writeDeleteRangeHead(header, result, out, offset);
  for (const kv of result.prevKvs) o = writeField(0x1a, kv, out, o);
  return o;
}

/** Writes the fields before the rows. */
export function writeDeleteRangeHead(
  header: HeaderEncoder,
  result: DeleteRangeResult,
  out: Uint8Array,
  offset: number,
): number {
  const o = header.write(result.revision, out, offset);
  if (result.deleted === 0) return o;
  out[o] = 0x10;
  return writeInt64(result.deleted, out, o + 1);
}

export function sizeTxn(header: HeaderEncoder, result: TxnResult): number {
  let size = header.sizeBytes(result.revision);
  if (result.succeeded) size += 2;
  for (const response of result.responses) size += sizeField(sizeOp(response));
  return size;
}

export function writeTxn(
  header: HeaderEncoder,
  result: TxnResult,
  out: Uint8Array,
  offset: number,
): number {
  let o = writeTxnHead(header, result, out, offset);
  for (const response of result.responses) o = writeOp(response, sizeOp(response), out, o);
  return o;
}

/** Writes the fields before the operations. */
export function writeTxnHead(
  header: HeaderEncoder,
  result: TxnResult,
  out: Uint8Array,
  offset: number,
): number {
  const o = header.write(result.revision, out, offset);
  if (!result.succeeded) return o;
  out[o] = 0x10;
  out[o + 1] = 1;
  return o + 2;
}

type OpBody = Exclude<OpResult, { kind: 'empty' }>;

const OP_TAGS = { range: 0x0a, put: 0x12, deleteRange: 0x1a, txn: 0x22 } as const;

/** Bytes of a ResponseOp without its own tag and length. */
export function sizeOp(result: OpResult): number {
  return result.kind === 'empty' ? 0 : sizeField(sizeOpBody(result));
}

/** An operation as a field of its transaction; `sizeBytes` is that of `sizeOp`. */
export function writeOp(
  result: OpResult,
  sizeBytes: number,
  out: Uint8Array,
  offset: number,
): number {
  if (result.kind !== 'empty') {
    const o = writeOpHead(result, sizeBytes, sizeOpBody(result), out, offset);
    return writeOpBody(result, out, o);
  }
  out[offset] = 0x1a;
  return writeUint32(sizeBytes, out, offset + 1);
}

/** Writes the tags and lengths of the operation and its body. */
export function writeOpHead(
  result: OpBody,
  sizeBytes: number,
  bodyBytes: number,
  out: Uint8Array,
  offset: number,
): number {
  out[offset] = 0x1a;
  const o = writeUint32(sizeBytes, out, offset + 1);
  out[o] = OP_TAGS[result.kind];
  return writeUint32(bodyBytes, out, o + 1);
}

export function sizeOpBody(result: OpBody): number {
  switch (result.kind) {
    case 'range':
      return sizeRange(INNER_HEADER, result);
    case 'put':
      return sizePut(INNER_HEADER, result);
    case 'deleteRange':
      return sizeDeleteRange(INNER_HEADER, result);
    case 'txn':
      return sizeTxn(EMPTY_HEADER, result);
  }
}

function writeOpBody(result: OpBody, out: Uint8Array, offset: number): number {
  switch (result.kind) {
    case 'range':
      return writeRange(INNER_HEADER, result, out, offset);
    case 'put':
      return writePut(INNER_HEADER, result, out, offset);
    case 'deleteRange':
      return writeDeleteRange(INNER_HEADER, result, out, offset);
    case 'txn':
      return writeTxn(EMPTY_HEADER, result, out, offset);
  }
}
