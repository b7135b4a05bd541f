// Goal: no body costs a member more than its size allows. Method: the worst that fits into the
// largest body, read as the gateway reads it, and its processor time as a multiple of that of
// `JSON.parse`, because machines differ. The best of some tries is compared, because code is
// compiled and garbage collected at any time. A failure means that one request can hold up
// everybody else.
import { expect, test } from 'vitest';
import { jsonMessage } from '../../../lib/proto/json/descriptor.ts';
import { JsonReader } from '../../../lib/proto/json/json-reader.ts';
import { HTTP_BODY_BYTES_MAX } from '../../../server/listen/limits.ts';

const TRIES = 8;
/** The most expensive body has a ratio of 6 to 11. A quadratic cost takes minutes. */
const RATIO_MAX = 25;

/** As many of `part` as fit between the two ends. */
function full(start: string, part: string, end = ''): string {
  const room = HTTP_BODY_BYTES_MAX - start.length - end.length;
  return `${start}${part.repeat(Math.floor(room / part.length))}${end}`;
}

/** A value of some megabytes below as many transactions as may be inside each other. */
function deepValue(): string {
  const depth = 40;
  const start = `${'{"success":[{"request_txn":'.repeat(depth)}{"success":[{"request_put":{"value":"`;
  return full(start, 'AAAA', `"}}]}${'}]}'.repeat(depth)}`);
}

/** The least processor time of `action` in some tries, which end at one below `enoughMs`. */
function bestCpuMs(action: () => void, enoughMs = 0): number {
  let cpuMs = Number.POSITIVE_INFINITY;
  for (let i = 0; i < TRIES && cpuMs >= enoughMs; i++) {
    const before = process.cpuUsage();
    action();
    const { user, system } = process.cpuUsage(before);
    cpuMs = Math.min(cpuMs, (user + system) / 1000);
  }
  return cpuMs;
}

const LINE_BREAKS = full('{"value":"', 'A\\n', '"}');

const ROWS: readonly (readonly [name: string, type: string, body: string])[] = [
  ['an honest value', 'PutRequest', full('{"value":"', 'AAAA', '"}')],
  ['a value with line breaks', 'PutRequest', LINE_BREAKS],
  ['a value of escapes', 'PutRequest', full('{"value":"', '\\u0041', '"}')],
  ['a value below many messages', 'TxnRequest', deepValue()],
  ['arrays in arrays', 'PutRequest', full('{"a":', '[')],
  ['objects in objects', 'PutRequest', full('', '{"a":')],
  ['transactions in transactions', 'TxnRequest', full('', '{"success":[{"request_txn":')],
  ['empty operations', 'TxnRequest', full('{"success":[', '{},', '{}]}')],
  ['unknown fields', 'TxnRequest', full('{', '"a":1,', '"b":1}')],
  ['an unknown field with much in it', 'PutRequest', full('{"a":[', '0,', '0]}')],
  ['a huge number', 'PutRequest', full('{"lease":', '9', '}')],
  ['a huge number as text', 'PutRequest', full('{"lease":"', '9', '"}')],
  ['a huge exponent', 'PutRequest', full('{"lease":1e', '9', '}')],
  ['blanks', 'PutRequest', full('{', ' \n', '}')],
  ['a long name', 'PutRequest', full('{"', 'k', '":1}')],
  ['a name of escapes', 'PutRequest', full('{"', '\\u006b', '":1}')],
  ['a string that does not end', 'PutRequest', full('{"value":"', 'A')],
  ['an error behind many lines', 'PutRequest', full('{', '\n', '"lease":{}}')],
];

test.each(ROWS)('%s', (_name, type, body) => {
  const reader = new JsonReader();
  const bytes = Buffer.from(body);
  const cpuMsMax = RATIO_MAX * bestCpuMs(() => JSON.parse(LINE_BREAKS));
  const cpuMs = bestCpuMs(() => {
    try {
      reader.read(jsonMessage(type), bytes);
    } catch {
      // Most are refused; how long that takes is the question.
    }
  }, cpuMsMax);
  expect(cpuMs).toBeLessThan(cpuMsMax);
});
