// Goal: requests in JSON mean what they mean to etcd's gateway, and what is malformed is refused
// with its words. Method: texts and the bytes or the error that Go's protojson gives for them;
// test/compat/transcripts/gateway.txt asks etcd itself. A failure means that a script that works
// with etcd does not work here.
import { describe, expect, it } from 'vitest';
import { jsonMessage } from '../../../lib/proto/json/descriptor.ts';
import { JSON_VALUES_MAX, JsonReader } from '../../../lib/proto/json/json-reader.ts';
import { JSON_DEPTH_MAX } from '../../../lib/proto/json/syntax.ts';

const reader = new JsonReader();

function read(type: string, text: string | Uint8Array): string {
  const bytes = typeof text === 'string' ? Buffer.from(text) : text;
  return Buffer.from(reader.read(jsonMessage(type), bytes)).toString('hex');
}

describe('a request', () => {
  it.each([
    ['{"key":"Zm9v","value":"YmFy"}', '0a03666f6f1203626172'],
    ['{"prev_kv":true}', '2001'],
    ['{"prevKv":true}', '2001'],
    ['{"\\u006bey":"Zg=="}', '0a0166'],
    ['{"key":"Zg"}', '0a0166'],
    ['{"key":"_-8="}', '0a02ffef'],
    ['{"key":"/+8="}', '0a02ffef'],
    ['{"key":"Zm9v\\nYmFy\\n"}', '0a06666f6f626172'],
    ['{"key":"","value":null,"lease":0,"prev_kv":false}', ''],
    ['{"lease":5}', '1805'],
    ['{"lease":"5"}', '1805'],
    ['{"lease":5.0e1}', '1832'],
    ['{"lease":"12300e-2"}', '187b'],
    ['{"lease":-1}', '18ffffffffffffffffff01'],
    ['{"lease":"-9223372036854775808"}', '1880808080808080808001'],
    ['{"lease":7587883211297187843}', '1883d093f4c0f2e4a669'],
    [' \n{ "key" : "Zg==" , "unknown": [1, {"a": "}"}] }{"key":5}', '0a0166'],
    ['', ''],
    [' \n', ''],
  ])('%s', (text, expected) => expect(read('PutRequest', text)).toBe(expected));

  it('takes enums by name and number, and passes over unknown names', () => {
    expect(read('RangeRequest', '{"sort_order":"DESCEND","sort_target":4}')).toBe('28023004');
    expect(read('RangeRequest', '{"sort_order":"SIDEWAYS"}')).toBe('');
    expect(read('WatchCreateRequest', '{"filters":["NODELETE",0]}')).toBe('28012800');
  });

  it('keeps a zero that is the member of a oneof', () => {
    expect(read('Compare', '{"version":"0"}')).toBe('2000');
  });

  it('has room for long messages in each other', () => {
    const value = Buffer.alloc(100_000, 'x');
    const put = `{"request_put":{"value":"${value.toString('base64')}"}}`;
    const bytes = Buffer.from(read('TxnRequest', `{"success":[${put},${put}]}`), 'hex');
    // Tag and length, three times: the transaction's member, its operation, the value.
    const operation = 4 + 4 + 4 + value.length;
    expect(bytes).toHaveLength(2 * operation);
    expect(bytes.subarray(12, operation).equals(value)).toBe(true);
  });

  it('is read from the middle of a body, and tells where it ends', () => {
    const body = Buffer.from('{"lease":1} {"lease":2}');
    const type = jsonMessage('PutRequest');
    expect(Buffer.from(reader.read(type, body)).toString('hex')).toBe('1801');
    expect(reader.offset).toBe(11);
    expect(Buffer.from(reader.read(type, body, 11)).toString('hex')).toBe('1802');
  });
});

describe('what is refused', () => {
  it.each([
    ['5', 'proto: syntax error (line 1:1): unexpected token 5'],
    ['null', 'proto: syntax error (line 1:1): unexpected token null'],
    ['{"key":"@"}', 'proto: (line 1:8): invalid value for bytes field key: "@"'],
    ['{"key":5}', 'proto: (line 1:8): invalid value for bytes field key: 5'],
    ['{\n "prevKv": {}}', 'proto: (line 2:12): invalid value for bool field prevKv: {'],
    ['{"lease":1.5}', 'proto: (line 1:10): invalid value for int64 field lease: 1.5'],
    ['{"lease":9223372036854775808}', /invalid value for int64 field lease: 9223372036854775808/],
    ['{"key":"Zg==","key":"Zg=="}', 'proto: (line 1:15): duplicate field "key"'],
    ['{"key":"Zm9v",}', "invalid character '}' looking for beginning of object key string"],
    ['{"key":"Zm9v" x', "invalid character 'x' after object key:value pair"],
    ['{"key" 5}', "invalid character '5' after object key"],
    ['{"a":[1 2]}', "invalid character '2' after array element"],
    ['{"a":tru}', "invalid character '}' in literal true (expecting 'e')"],
    ['{"a":01}', "invalid character '1' after object key:value pair"],
    ['{"a":-}', "invalid character '}' in numeric literal"],
    ['{"a":"\n"}', "invalid character '\\n' in string literal"],
    ['{"a":"\\x"}', "invalid character 'x' in string escape code"],
    ['{"key":5', 'unexpected EOF'],
    ['{', 'unexpected EOF'],
    ['<html>', "invalid character '<' looking for beginning of value"],
  ])('%s', (text, expected) => expect(() => read('PutRequest', text)).toThrow(expected));

  it('is a second member of a oneof', () => {
    expect(() => read('WatchRequest', '{"cancel_request":{},"create_request":{}}')).toThrow(
      'proto: (line 1:22): error parsing "create_request", oneof ' +
        'etcdserverpb.WatchRequest.request_union is already set',
    );
  });

  it('is text that is not UTF-8', () => {
    const text = Buffer.concat([Buffer.from('{"name":"'), Buffer.of(0xff), Buffer.from('"}')]);
    expect(() => read('AuthRoleAddRequest', text)).toThrow('invalid UTF-8 in string');
  });

  it('is anything nested too deep or with too many values', () => {
    const deep = '['.repeat(JSON_DEPTH_MAX + 1);
    expect(() => read('PutRequest', `{"a":${deep}`)).toThrow('exceeded max depth');
    const transactions = '{"success":[{"request_txn":'.repeat(200);
    expect(() => read('TxnRequest', `${transactions}{}${'}]}'.repeat(200)}`)).toThrow(
      'exceeded max recursion depth',
    );
    const many = `{"success":[${'{},'.repeat(JSON_VALUES_MAX)}{}]}`;
    expect(() => read('TxnRequest', many)).toThrow('too many values in one request');
    const escaped = `{${'"\\u0061":1,'.repeat(JSON_VALUES_MAX / 2)}"a":1}`;
    expect(() => read('RangeRequest', escaped)).toThrow('too many values in one request');
  });

  it('does not come back as long as it was', () => {
    const long = `{"key":"${'@'.repeat(1_000_000)}"}`;
    expect(() => read('PutRequest', long)).toThrow(/^.{1,400}$/);
  });
});
