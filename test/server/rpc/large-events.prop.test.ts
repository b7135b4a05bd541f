// Goal: large events that are sent in parts have the bytes of the generated encoder, and keep
// little more memory than they are charged with. A failure means an unreadable response.
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { encodeEventParts, writeWatchResult } from '../../../lib/proto/hot.ts';
import { WatchEvent } from '../../../server/mvcc/watch-types.ts';
import { joinLargeEvents } from '../../../server/rpc/large-events.ts';
import { LARGE_EVENT_BYTES_MIN } from '../../../server/rpc/limits.ts';

const bytesOf = (sizeBytes) => new Uint8Array(sizeBytes).map((_, i) => i + sizeBytes);
const value = fc.constantFrom(1, 127, 128, 9000, 16_383, 16_384, 40_000).map(bytesOf);
const event = fc
  .tuple(fc.boolean(), value, fc.option(value, { nil: undefined }))
  .map(([tombstone, kv, prevKv]) => new WatchEvent(tombstone, 2, kv, prevKv));

it('has the bytes of a response that is encoded at once, or leaves it to that', () => {
  fc.assert(
    fc.property(fc.array(event, { minLength: 1, maxLength: 5 }), (list) => {
      const events = list.map((one) => encodeEventParts(+one.tombstone, one.kv, one.prevKv));
      const whole = Buffer.alloc(500_000);
      const result = { watchId: 0n, fragment: false, events, from: 0, to: events.length };
      const sizeBytes = writeWatchResult(result, whole, 0);
      const joined = joinLargeEvents(list, whole.length);
      expect(joined?.sizeBytes).toBe(
        sizeBytes >= list.length * LARGE_EVENT_BYTES_MIN ? sizeBytes : undefined,
      );
      if (joined !== undefined)
        expect(Buffer.concat(joined.parts).equals(whole.subarray(0, sizeBytes))).toBe(true);
      expect(joinLargeEvents(list, sizeBytes)).toBeUndefined();
    }),
  );
});

it('refers to a value, unless that would keep a much larger buffer', () => {
  const [own, view] = [bytesOf(9000), bytesOf(65_536).subarray(0, 9000)];
  const { parts } = joinLargeEvents([new WatchEvent(false, 2, own, view)], Infinity);
  expect(parts[1]).toBe(own);
  expect(parts[3].buffer.byteLength).toBe(9000);
});
