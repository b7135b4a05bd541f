// Goal: answers in JSON are what etcd's gateway prints, and no message is lost on the way there and
// back. Method: examples; random messages printed and read again, whole and in parts. A failure
// means that a script reads something else than what is stored.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createKeyValue, encodeKeyValue } from '../../../lib/proto/gen/kv.ts';
import * as rpc from '../../../lib/proto/gen/rpc.ts';
import { type JsonMessage, jsonMessage } from '../../../lib/proto/json/descriptor.ts';
import { JsonPrinter, PRINTED_CHARS_AT_ONCE } from '../../../lib/proto/json/json-printer.ts';
import { JsonReader } from '../../../lib/proto/json/json-reader.ts';

const header = { clusterId: 2n ** 64n - 1n, memberId: 1n, revision: 0, raftTerm: 3 };

const signedId = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n);
const keyValue = fc.record({
  key: fc.uint8Array({ maxLength: 60 }),
  createRevision: fc.maxSafeInteger(),
  modRevision: fc.nat(),
  version: fc.nat(3),
  value: fc.uint8Array({ maxLength: 300 }),
  lease: signedId,
});

function printMessage(type: JsonMessage, bytes: Uint8Array): string {
  const printer = new JsonPrinter(type, bytes, { escapesHtml: false });
  let text = '';
  while (!printer.isDone) text += printer.next();
  return text;
}

describe('an answer', () => {
  it('has names of the .proto files, 64 bits as text, and no zero', () => {
    const kv = createKeyValue({ key: Buffer.from('foo'), lease: -5n });
    const answer = rpc.encodeRangeResponse({ header, kvs: [kv, kv], more: false, count: 2 });
    expect(printMessage(jsonMessage('RangeResponse'), answer)).toBe(
      '{"header":{"cluster_id":"18446744073709551615","member_id":"1","raft_term":"3"},' +
        '"kvs":[{"key":"Zm9v","lease":"-5"},{"key":"Zm9v","lease":"-5"}],"count":"2"}',
    );
  });

  it('has enums by name, 32 bits as number, empty messages', () => {
    const alarms = [{ memberId: 0n, alarm: 2 }];
    const alarm = rpc.encodeAlarmResponse({ header: undefined, alarms });
    expect(printMessage(jsonMessage('AlarmResponse'), alarm)).toBe(
      '{"alarms":[{"alarm":"CORRUPT"}]}',
    );
    const hash = rpc.encodeHashResponse({ header: undefined, hash: 4_000_000_000 });
    expect(printMessage(jsonMessage('HashResponse'), hash)).toBe('{"hash":4000000000}');
    const event = rpc.encodeWatchResponse(
      rpc.createWatchResponse({ events: [{ type: 1, kv: createKeyValue(), prevKv: undefined }] }),
    );
    expect(printMessage(jsonMessage('WatchResponse'), event)).toBe(
      '{"events":[{"type":"DELETE","kv":{}}]}',
    );
  });

  it('escapes more in the lines of streams', () => {
    const bytes = rpc.encodeWatchResponse(rpc.createWatchResponse({ cancelReason: 'a<"é\n' }));
    const type = jsonMessage('WatchResponse');
    expect(printMessage(type, bytes)).toBe('{"cancel_reason":"a<\\"é\\n"}');
    expect(new JsonPrinter(type, bytes, { escapesHtml: true }).next()).toBe(
      '{"cancel_reason":"a\\u003c\\"é\\n"}',
    );
  });

  it('is read back as it was', async () => {
    const reader = new JsonReader();
    const type = jsonMessage('KeyValue');
    await fc.assert(
      fc.property(keyValue, (value) => {
        const bytes = encodeKeyValue(value);
        const text = printMessage(type, bytes);
        const copy = reader.read(type, Buffer.from(text));
        expect(Buffer.from(copy).equals(bytes)).toBe(true);
        const plain = JSON.parse(text) as Record<string, string>;
        expect(Buffer.from(plain['value'] ?? '', 'base64').equals(value.value)).toBe(true);
        expect(BigInt(plain['lease'] ?? 0)).toBe(value.lease);
      }),
    );
  });

  it('comes in parts when it is long', () => {
    const kv = createKeyValue({ key: new Uint8Array(30), value: new Uint8Array(3000) });
    const kvs = Array.from({ length: 1000 }, () => kv);
    const bytes = rpc.encodeRangeResponse({ header, kvs, more: true, count: 5000 });
    const type = jsonMessage('RangeResponse');
    const printer = new JsonPrinter(type, bytes, { escapesHtml: false });
    const parts: string[] = [];
    while (!printer.isDone) parts.push(printer.next());
    expect(parts.length).toBeGreaterThan(10);
    for (const part of parts) expect(part.length).toBeLessThan(PRINTED_CHARS_AT_ONCE + 5000);
    expect(JSON.parse(parts.join(''))).toMatchObject({ more: true, count: '5000' });
  });
});
