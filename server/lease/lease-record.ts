// Encodes and decodes stored leases. The key is the ID as 8 big-endian bytes; the value is
// leasepb.Lease {ID 1, TTL 2, RemainingTTL 3}. Decoding is by hand, to refuse unknown fields.

import { messageOf } from '../../lib/base/message-of.ts';
import { encodeLease } from '../../lib/proto/gen/lease.ts';
import { DecodeError, Reader } from '../../lib/proto/reader.ts';

/** A stored lease is corrupt and cannot be decoded. */
export class LeaseRecordError extends Error {
  override readonly name: string = 'LeaseRecordError';
}

export interface LeaseRecord {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** The remaining TTL at the last checkpoint, or 0 without one. */
  readonly remainingTtlSeconds: number;
}

export function encodeLeaseRecord(record: LeaseRecord): Uint8Array {
  return encodeLease({
    id: record.id,
    ttl: record.ttlSeconds,
    remainingTtl: record.remainingTtlSeconds,
  });
}

/** Reads a stored lease. Throws LeaseRecordError. */
export function decodeLeaseRecord(bytes: Uint8Array): LeaseRecord {
  const record = { id: 0n, ttlSeconds: 0, remainingTtlSeconds: 0 };
  const reader = new Reader(bytes, 0, bytes.length);
  try {
    while (reader.pos < bytes.length) {
      const tag = reader.tag();
      if (tag === 0x08) record.id = reader.int64Id();
      else if (tag === 0x10) record.ttlSeconds = reader.int64();
      else if (tag === 0x18) record.remainingTtlSeconds = reader.int64();
      else throw new DecodeError(`a field tagged ${tag}`);
    }
  } catch (cause) {
    throw new LeaseRecordError(`lease record: ${messageOf(cause)}`);
  }
  if (record.id === 0n) throw new LeaseRecordError('lease record without an id');
  return record;
}
