// Goal: an answer in pieces has the bytes of the same answer in one go. Method: results with rows
// of all sizes, nested, both ways. A failure means answers that clients cannot read once they are
// large.

import { describe, expect, it } from 'vitest';
import { concatBytes } from '../../../lib/base/bytes.ts';
import { encodeLeaseLeasesResponse } from '../../../lib/proto/gen/rpc.ts';
import type {
  DeleteRangeResult,
  OpResult,
  RangeResult,
  TxnResult,
} from '../../../server/apply/result.ts';
import type { MessageEncoder } from '../../../server/rpc/grpc/types.ts';
import { createKvEncoders } from '../../../server/rpc/kv-encoders.ts';
import { ResponseHeaderWriter } from '../../../server/rpc/response-header.ts';
import {
  deleteRangePieces,
  LEASES_ENCODER,
  LEASES_PER_PIECE,
  leasesPieces,
  type Pieces,
  RESPONSE_PIECE_BYTES,
  rangePieces,
  txnPieces,
} from '../../../server/rpc/response-pieces.ts';

const header = new ResponseHeaderWriter(11n, 12n, () => 13);
const encoders = createKvEncoders(header);

/** So many rows, from none to more than a piece long. */
function rows(count: number, bytes: number): Uint8Array[] {
  return Array.from({ length: count }, (_, i) => new Uint8Array((i * bytes) % 70_001).fill(i));
}

const range = (count: number, bytes: number): RangeResult => ({
  ...{ kind: 'range', kvs: rows(count, bytes), more: count % 2 === 0, count, revision: 77 },
});

const txn = (responses: OpResult[], revision = 0): TxnResult => ({
  ...{ kind: 'txn', revision, succeeded: responses.length > 1, responses },
});

function check<T>(
  encoder: MessageEncoder<T>,
  value: T,
  split: (header: ResponseHeaderWriter, value: T) => Pieces,
): number {
  const pieces = split(header, value);
  const whole = new Uint8Array(encoder.sizeBytes(value));
  expect(encoder.write(value, whole, 0)).toBe(whole.length);
  const parts: Uint8Array[] = [];
  for (let next = pieces.next(); next.value !== undefined; next = pieces.next()) {
    parts.push(next.value);
  }
  expect(Buffer.compare(concatBytes(parts), whole)).toBe(0);
  return parts.filter(({ length }) => length > 0).length;
}

describe('an answer in pieces', () => {
  it('is that of a range', () => {
    expect(check(encoders.range, range(0, 0), rangePieces)).toBe(1);
    expect(check(encoders.range, range(501, 997), rangePieces)).toBeGreaterThan(10);
    const large = {
      ...range(1, 1),
      kvs: [new Uint8Array(3 * RESPONSE_PIECE_BYTES), new Uint8Array(9)],
    };
    expect(check(encoders.range, large, rangePieces)).toBe(5);
  });

  it('has large rows as they are stored, and copies small ones', () => {
    const sized = (bytes: number): Uint8Array[] => {
      const result = { ...range(1, 1), kvs: [new Uint8Array(bytes), new Uint8Array(bytes)] };
      const pieces = encoders.range.pieces?.(result, encoders.range.sizeBytes(result)) ?? [];
      return [...(pieces as Pieces)].filter((piece) => result.kvs.includes(piece));
    };
    expect([sized(4096).length, sized(256).length]).toEqual([2, 0]);
  });

  it('is that of a long list of leases', () => {
    const ids = Array.from({ length: 2 * LEASES_PER_PIECE + 1 }, (_, i) => BigInt(i + 1) << 40n);
    const list = { header: header.header(7), ids };
    const expected = encodeLeaseLeasesResponse({ ...list, leases: ids.map((id) => ({ id })) });
    const whole = new Uint8Array(LEASES_ENCODER.sizeBytes(list));
    LEASES_ENCODER.write(list, whole, 0);
    const pieces = [...leasesPieces(list)].filter(({ length }) => length > 0);
    expect(pieces).toHaveLength(4);
    expect([whole, concatBytes(pieces)]).toEqual([expected, expected]);
  });

  it('is that of a deletion', () => {
    const kind = 'deleteRange';
    const deleted: DeleteRangeResult = { kind, revision: 5, deleted: 700, prevKvs: rows(700, 311) };
    check(encoders.deleteRange, deleted, deleteRangePieces);
  });

  it('is that of a transaction with others in it', () => {
    const put: OpResult = { kind: 'put', revision: 7, prevKv: new Uint8Array(400_000) };
    const inner = txn([range(300, 991), { kind: 'empty' }, put]);
    check(
      encoders.txn,
      txn([put, range(3, 5), inner, range(900, 73), txn([]), { kind: 'empty' }], 9),
      txnPieces,
    );
  });
});
