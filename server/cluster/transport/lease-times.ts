// Encodes and decodes etcd's LeaseInternalResponse in slices, because a lease may have every key of
// the store attached.

import { nextTurn } from '../../../lib/process/real-timers.ts';
import {
  createLeaseTimeToLiveResponse,
  createResponseHeader,
  decodeLeaseTimeToLiveResponse,
  encodeLeaseTimeToLiveResponse,
} from '../../../lib/proto/gen/rpc.ts';
import { Reader } from '../../../lib/proto/reader.ts';
import { noteRowsSize, sizeRows } from '../../../lib/proto/row-bytes.ts';
import { sizeUint32, writeBytes, writeUint32 } from '../../../lib/proto/writer.ts';
import type { LeaseTimes } from './types.ts';

/** Keys of a lease that are encoded or decoded in one turn: about a millisecond. */
export const LEASE_KEYS_PER_TURN = 5000;

const RESPONSE_TAG = 0x0a;
const KEY_TAG = 0x2a;

export async function encodeLeaseTimes(times: LeaseTimes): Promise<Uint8Array> {
  const head = encodeLeaseTimeToLiveResponse(
    createLeaseTimeToLiveResponse({ header: createResponseHeader(), ...times, keys: [] }),
  );
  const sizeBytes = head.length + sizeRows(times.keys);
  const out = new Uint8Array(1 + sizeUint32(sizeBytes) + sizeBytes);
  out[0] = RESPONSE_TAG;
  let at = writeUint32(sizeBytes, out, 1);
  out.set(head, at);
  at += head.length;
  let count = 0;
  for (const key of times.keys) {
    out[at] = KEY_TAG;
    at = writeBytes(key, out, at + 1);
    if (++count % LEASE_KEYS_PER_TURN === 0) await nextTurn();
  }
  return out;
}

/** Returns undefined if the response has no lease. Rejects with DecodeError. */
export async function decodeLeaseTimes(bytes: Uint8Array): Promise<LeaseTimes | undefined> {
  const reader = new Reader(bytes, 0, bytes.length);
  while (reader.pos < bytes.length) {
    const tag = reader.tag();
    if (tag === RESPONSE_TAG) return await decodeInSlices(reader.view());
    reader.skip(tag);
  }
  return undefined;
}

/** Any run of whole fields is a message of its own. */
async function decodeInSlices(bytes: Uint8Array): Promise<LeaseTimes> {
  const reader = new Reader(bytes, 0, bytes.length);
  const keys: Uint8Array[] = [];
  const times = { id: 0n, ttl: 0, grantedTtl: 0, keys };
  let keysBytes = 0;
  while (reader.pos < bytes.length) {
    const start = reader.pos;
    if (start > 0) await nextTurn();
    for (let i = 0; i < LEASE_KEYS_PER_TURN && reader.pos < bytes.length; i++)
      reader.skip(reader.tag());
    const part = decodeLeaseTimeToLiveResponse(bytes, start, reader.pos);
    times.id ||= part.id;
    times.ttl ||= part.ttl;
    times.grantedTtl ||= part.grantedTtl;
    keys.push(...part.keys);
    keysBytes += sizeRows(part.keys);
  }
  noteRowsSize(keys, keysBytes);
  return times;
}
