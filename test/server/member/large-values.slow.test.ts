// Goal: under a small memory limit, reads of large values give the right result, and no single read
// of the store grows with their number. Method: a member with more such values than its budget for
// responses holds. test/robustness/memory measures the memory itself.

import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import {
  compareRange,
  compareValue,
  deleteOp,
  EtcdClient,
  getOp,
  putOp,
  type WatchOptions,
} from '../../../client/index.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const PREFIX = { prefix: true };
const KEYS = Array.from({ length: 48 }, (_, n) => `k${String(n).padStart(2, '0')}`);

/** Every sixth is small. Pairs of them differ only in their last byte. */
function bytesOf(key: string): Buffer {
  const n = KEYS.indexOf(key);
  const bytes = Buffer.alloc(n % 6 === 0 ? 100 : 1_400_000, (7 * (n >> 1)) % 24);
  return bytes.fill(255 - n, bytes.length - 1);
}

let member: ServerProcess;
let client: EtcdClient;

beforeAll(async () => {
  member = await ServerProcess.start([`--memory-limit-bytes=${256 * 2 ** 20}`]);
  client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  for (const key of KEYS) await client.kv.put(key, bytesOf(key));
  await member.kill();
  await member.restart();
});

afterAll(async () => {
  client.close();
  await member.remove();
});

function wholeKey(kv?: { key: Uint8Array; value: Uint8Array }): string {
  return kv && bytesOf(String(kv.key)).equals(kv.value) ? String(kv.key) : 'wrong';
}

async function responses(options: WatchOptions, count: number) {
  const lists = [];
  for await (const { events } of client.watches.open('k', { ...PREFIX, ...options })) {
    if (events.length > 0) lists.push(events);
    if (lists.flat().length >= count) break;
  }
  return lists;
}

it('answers a page, the whole list, and a transaction of all keys', async () => {
  const { kvs, count } = await client.kv.get('k', { ...PREFIX, limit: 9, sortOrder: 'descend' });
  expect([kvs.map(wholeKey), count]).toEqual([KEYS.slice(-9).reverse(), KEYS.length]);
  expect((await client.kv.get('k', PREFIX)).kvs.map(wholeKey)).toEqual(KEYS);
  const { responses: all } = await client.kv.txn({ success: KEYS.map((key) => getOp(key)) });
  expect(all.map(({ responseRange }) => wholeKey(responseRange?.kvs[0]))).toEqual(KEYS);
});

it('sorts and compares more values than it can hold', async () => {
  const { kvs } = await client.kv.get('k', { ...PREFIX, sortTarget: 'value', keysOnly: true });
  const sorted = KEYS.toSorted((a, b) => bytesOf(a).compare(bytesOf(b)));
  expect(kvs.map(({ key }) => String(key))).toEqual(sorted);
  const compare = [compareRange(compareValue('k', '!=', bytesOf('k47')), PREFIX)];
  expect((await client.kv.txn({ compare })).succeeded).toBe(false);
});

it('replays every event, a few at a time', async () => {
  const lists = await responses({ startRevision: 1 }, KEYS.length);
  expect(lists.flat().map(({ kv }) => wholeKey(kv))).toEqual(KEYS);
  expect(Math.max(...lists.map(({ length }) => length))).toBeLessThan(3);
});

it('returns all previous values of a transaction, and keeps its hash in a defragmentation', async () => {
  const success = KEYS.map((key) => putOp(key, '', { ignoreValue: true, prevKv: true }));
  const { responses: all } = await client.kv.txn({ success });
  expect(all.map(({ responsePut }) => wholeKey(responsePut?.prevKv))).toEqual(KEYS);
  const { kvs } = await client.kv.get('k', { ...PREFIX, keysOnly: true });
  expect(kvs.map(({ version }) => version)).toEqual(KEYS.map(() => 2));
  const { hash } = await client.maintenance.hashKv(member.endpoint);
  await client.maintenance.defragment(member.endpoint);
  expect((await client.maintenance.hashKv(member.endpoint)).hash).toBe(hash);
});

it('counts previous values, and gives each watcher its part of a large deletion', async () => {
  const first = await client.kv.txn({ success: KEYS.slice(0, 4).map((key) => deleteOp(key)) });
  for (const key of KEYS.slice(4, 10)) await client.kv.delete(key);
  const lists = await responses({ startRevision: first.header?.revision ?? 0, prevKv: true }, 10);
  expect(lists.flat().map(({ prevKv }) => wholeKey(prevKv))).toEqual(KEYS.slice(0, 10));
  expect(lists.map(({ length }) => length)).toEqual([4, 1, 1, 2, 1, 1]);

  const all = responses({ prevKv: true }, 1);
  const plain = responses({}, 1);
  const few = responses({ prevKv: true, prefix: false, rangeEnd: 'k14' }, 1);
  await client.watches.open('last').whenCreated();
  await client.kv.delete('k', PREFIX);
  expect((await all)[0]?.map(({ prevKv }) => wholeKey(prevKv))).toEqual(KEYS.slice(10));
  expect((await plain)[0]).toHaveLength(KEYS.length - 10);
  expect((await few)[0]?.map(({ prevKv }) => wholeKey(prevKv))).toEqual(KEYS.slice(10, 14));
});

it('serves many streams one large event in turns, and drops none', async () => {
  const clients = KEYS.map(() => new EtcdClient({ endpoints: [member.endpoint], ...PATIENT }));
  onTestFinished(() => {
    for (const each of clients) each.close();
  });
  await client.kv.put('k01', bytesOf('k01'));
  const watchers = clients.map(({ watches }) => watches.open('k01', { prevKv: true }));
  await Promise.all(watchers.map((watcher) => watcher.whenCreated()));
  await client.kv.put('k01', bytesOf('k01'));
  for (const watcher of watchers) {
    const { value } = await watcher[Symbol.asyncIterator]().next();
    expect(wholeKey(value?.events[0]?.prevKv)).toBe('k01');
  }
});
