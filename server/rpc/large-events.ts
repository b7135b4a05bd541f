// Encodes a list of large events as parts that refer to their values. Copying the values into a
// response would allocate more than the writes that caused the events.

import { copyToSlab } from '../../lib/base/slab.ts';
import { sizeUint32, writeUint32 } from '../../lib/proto/writer.ts';
import type { JoinedBytes } from '../http2/types.ts';
import type { WatchEvent } from '../mvcc/watch-types.ts';
import { sizeField } from './kv-responses.ts';
import { LARGE_EVENT_BYTES_MIN } from './limits.ts';
import { fieldHead } from './response-pieces.ts';

/** WatchResponse.events, and the fields of an Event. */
const EVENT_TAG = 0x5a;
const DELETE_TYPE: Uint8Array = Uint8Array.of(0x08, 1);
const KV_TAG = 0x12;
const PREV_KV_TAG = 0x1a;

/** Tag and length of an event inside a response, at most. */
export const EVENT_OVERHEAD_BYTES = 6;

/** Undefined if the events are small on average, or may need more than one fragment. */
export function joinLargeEvents(
  events: readonly WatchEvent[],
  fragmentBytes: number,
): JoinedBytes | undefined {
  if (events.length * LARGE_EVENT_BYTES_MIN > fragmentBytes) return undefined;
  let sizeBytes = 0;
  for (let i = 0; i < events.length; i++) sizeBytes += sizeField(sizeOf(events[i] as WatchEvent));
  if (sizeBytes < events.length * LARGE_EVENT_BYTES_MIN) return undefined;
  if (sizeBytes + events.length * EVENT_OVERHEAD_BYTES >= fragmentBytes) return undefined;
  const parts: Uint8Array[] = [];
  for (const event of events) {
    const { kv, prevKv } = event;
    parts.push(headOf(event), ownBytes(kv));
    if (prevKv !== undefined) parts.push(fieldHead(PREV_KV_TAG, prevKv.length), ownBytes(prevKv));
  }
  return { parts, sizeBytes };
}

function sizeOf({ tombstone, kv, prevKv }: WatchEvent): number {
  const typeBytes = tombstone ? DELETE_TYPE.length : 0;
  return typeBytes + sizeField(kv.length) + (prevKv === undefined ? 0 : sizeField(prevKv.length));
}

/** All bytes before those of the KeyValue. */
function headOf(event: WatchEvent): Uint8Array {
  const [sizeBytes, kvBytes] = [sizeOf(event), event.kv.length];
  const typeBytes = event.tombstone ? DELETE_TYPE.length : 0;
  const head = new Uint8Array(2 + sizeUint32(sizeBytes) + typeBytes + sizeUint32(kvBytes));
  head[0] = EVENT_TAG;
  const at = writeUint32(sizeBytes, head, 1);
  if (event.tombstone) head.set(DELETE_TYPE, at);
  head[at + typeBytes] = KV_TAG;
  writeUint32(kvBytes, head, at + typeBytes + 1);
  return head;
}

/** A queued part keeps its whole buffer alive, but is charged only with its own length. */
function ownBytes(bytes: Uint8Array): Uint8Array {
  return 2 * bytes.length >= bytes.buffer.byteLength ? bytes : copyToSlab(bytes);
}
