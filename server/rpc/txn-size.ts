// Owns how many operations a transaction has, told from its bytes: one that has far too many is
// refused for a hundredth of what it costs to decode it.

import { Reader } from '../../lib/proto/reader.ts';

/** Of a field of length 0. */
const FIELD_BYTES_MIN = 2;

/** Tags of fields in etcd's rpc.proto, with their wire type. */
const COMPARE = 10;
const SUCCESS = 18;
const FAILURE = 26;
const REQUEST_TXN = 34;

/**
 * True when a TxnRequest has more comparisons and operations than `countMax`, with all that are
 * nested in it. Throws a DecodeError where the bytes are none.
 */
export function hasMoreOps(message: Uint8Array, countMax: number): boolean {
  if (message.length <= countMax * FIELD_BYTES_MIN) return false;
  return countTxn(new Reader(message, 0, message.length), message.length, countMax) > countMax;
}

/** Stops soon after it has counted more than `countMax`. */
function countTxn(reader: Reader, end: number, countMax: number): number {
  let count = 0;
  while (reader.pos < end && count <= countMax) {
    const tag = reader.tag();
    if (tag === SUCCESS || tag === FAILURE) {
      count += 1 + countOp(reader, reader.open(), countMax - count);
      reader.depth--;
    } else {
      if (tag === COMPARE) count += 1;
      reader.skip(tag);
    }
  }
  return count;
}

/** Operations nested in one. */
function countOp(reader: Reader, end: number, countMax: number): number {
  let count = 0;
  while (reader.pos < end && count <= countMax) {
    const tag = reader.tag();
    if (tag === REQUEST_TXN) {
      count += countTxn(reader, reader.open(), countMax - count);
      reader.depth--;
    } else reader.skip(tag);
  }
  return count;
}
