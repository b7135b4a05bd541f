// Counts a transaction's operations from its bytes, so that an oversized one is refused at a
// hundredth of the cost of decoding it.

import { Reader } from '../../lib/proto/reader.ts';

/** The size of an empty field. */
const FIELD_BYTES_MIN = 2;

/** Tags of fields in etcd's rpc.proto, with their wire type. */
const COMPARE = 10;
const SUCCESS = 18;
const FAILURE = 26;
const REQUEST_TXN = 34;

/**
 * Whether a TxnRequest has more than `countMax` comparisons and operations, including nested ones.
 * Throws DecodeError for malformed bytes.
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

/** Counts the operations nested in one operation. */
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
