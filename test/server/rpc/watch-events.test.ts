// Goal: sending events repeats no work. Method: count reads of the list, and compare the identity
// of what is sent. A failure means a stall after a large deletion, or fan-out that encodes per
// watcher.

import { expect, it } from 'vitest';
import { decodeWatchResponse } from '../../../lib/proto/gen/rpc.ts';
import { WatchEvent, type WatchResponse } from '../../../server/mvcc/watch/watch-types.ts';
import type { BidiCall } from '../../../server/rpc/grpc/types.ts';
import { ResponseHeaderWriter } from '../../../server/rpc/response-header.ts';
import { EVENTS_PER_PIECE, EventSender } from '../../../server/rpc/watch-events.ts';

const EVENT = new WatchEvent(true, 2, Uint8Array.of(0x0a, 1, 0x6b), undefined);
const EVENT_BYTES = 9;

function open() {
  const sent: Uint8Array[] = [];
  const call: Pick<BidiCall, 'send' | 'sendBytes'> = {
    sendBytes: (bytes) => sent.push(bytes) > 0,
    send: (encoder, value) => {
      const sizeBytes = encoder.sizeBytes(value);
      const pieces = Array.from(encoder.pieces?.(value, sizeBytes) as Generator<Uint8Array>);
      for (const { length } of pieces)
        expect(length).toBeLessThanOrEqual(EVENTS_PER_PIECE * EVENT_BYTES);
      expect(Buffer.concat(pieces).length).toBe(sizeBytes);
      return call.sendBytes(Buffer.concat(pieces));
    },
  };
  const sender = new EventSender(new ResponseHeaderWriter(1n, 2n, () => 3), 100_000);
  const control = { created: false, canceled: false, compactRevision: 0, cancelReason: '' };
  const send = (events: WatchEvent[], more: Partial<WatchResponse> = {}): boolean =>
    sender.send(call as BidiCall, {
      ...control,
      watchId: 0n,
      revision: 2,
      fragment: false,
      events,
      ...more,
    });
  return { sender, send, sent };
}

it.each([false, true])('reads each prepared event once; fragments: %s', (fragment) => {
  const { sender, send, sent } = open();
  let reads = 0;
  const events = new Proxy<WatchEvent[]>([], {
    get: (list, name) => {
      if (Reflect.get(list, name) === EVENT) reads++;
      return Reflect.get(list, name);
    },
  });
  while (events.length < 30_000) {
    events.push(...new Array(1000).fill(EVENT));
    sender.prepare(events);
    expect(reads).toBe(events.length);
  }
  send(events, { fragment });
  expect(reads).toBe(events.length);
  const responses = sent.map((bytes) => decodeWatchResponse(bytes));
  expect(responses.flatMap((one) => one.events)).toHaveLength(events.length);
  expect(responses.map((one) => one.fragment)).toEqual(
    fragment ? [true, true, true, false] : [false],
  );
});

it('sends the same bytes only for the same events, watch id and revision', () => {
  const { send, sent } = open();
  const events = [EVENT];
  send(events);
  send(events);
  send(events, { watchId: 7n });
  send(events, { watchId: 7n, revision: 3 });
  send([EVENT, EVENT], { watchId: 7n, revision: 3 });
  expect(sent[1]).toBe(sent[0]);
  const responses = sent.map((bytes) => decodeWatchResponse(bytes));
  expect(
    responses.map((one) => `${one.watchId}@${one.header?.revision}:${one.events.length}`),
  ).toEqual(['0@2:1', '0@2:1', '7@2:1', '7@3:1', '7@3:2']);
});
