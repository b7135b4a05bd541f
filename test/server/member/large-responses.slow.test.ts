// Goal: a member with the smallest memory limit serves what Go etcd serves, and one client never
// fails another. Method: a real member, and responses of several times its budget. A failure means
// a refusal that an earlier release did not have. The `memory` suite does this in a real cgroup.
import { createHash } from 'node:crypto';
import { type IncomingMessage, request } from 'node:http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type EtcdClient, putOp } from '../../../client/index.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { createRangeRequest, encodeRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { TestCluster } from '../../support/cluster.ts';
import type { TestMember } from '../../support/cluster-member.ts';
import { openSession, PacedCall } from '../../support/paced-call.ts';

const COUNT = 6000;
const PREFIX = { prefix: true, timeoutMs: 120_000 };
const base64 = (text: string) => Buffer.from(text).toString('base64');

let cluster: TestCluster;
let member: TestMember;
let client: EtcdClient;

beforeAll(async () => {
  cluster = await TestCluster.start({ size: 1, args: [`--memory-limit-bytes=${256 * 2 ** 20}`] });
  member = cluster.member('a');
  client = member.client;
  await fill('/pods/');
});

afterAll(() => cluster.close());

function valueAt(key: string, sizeBytes = 10_000): Buffer {
  return Buffer.alloc(sizeBytes, createHash('md5').update(key).digest());
}

async function fill(prefix: string, count = COUNT): Promise<void> {
  for (let first = 0; first < count; first += 100) {
    const keys = Array.from({ length: 100 }, (_, i) => `${prefix}${first + i}`);
    await client.kv.txn({ success: keys.map((key) => putOp(key, valueAt(key))) });
  }
}

function rightCount(kvs: readonly ({ key: Uint8Array; value: Uint8Array } | undefined)[]): number {
  const isRight = (kv) => valueAt(String(kv?.key), kv?.value.length || 1).equals(kv.value);
  return new Set(kvs.filter(isRight).map((kv) => String(kv?.key))).size;
}

/** Has read the first row of a list, and no more. */
async function slowList(prefix: string) {
  const session = openSession(member.url);
  const interval = { key: utf8Bytes(`${prefix}/`), rangeEnd: utf8Bytes(`${prefix}0`) };
  const call = new PacedCall(session, 'KV/Range', encodeRangeRequest(createRangeRequest(interval)));
  const fields = call.fields();
  await fields.next();
  return async (): Promise<number> => {
    let count = 0;
    try {
      for await (const [number] of fields) if (number === 2) count++;
      return count;
    } finally {
      session.destroy();
    }
  };
}

function unreadJsonList(prefix: string): Promise<IncomingMessage> {
  const body = JSON.stringify({ key: base64(`${prefix}/`), range_end: base64(`${prefix}0`) });
  const options = { method: 'POST', headers: { 'content-length': body.length }, agent: false };
  return new Promise((resolve) => request(`${member.url}/v3/kv/range`, options, resolve).end(body));
}

function post(path: string, body: unknown): Promise<Response> {
  return fetch(`${member.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
}

it.each([
  {},
  { sortOrder: 'descend' },
  { sortTarget: 'value', sortOrder: 'ascend' },
  { sortTarget: 'mod', sortOrder: 'descend' },
] as const)('serves a list of 60 MB without pages: %j', async (order) => {
  expect(rightCount((await client.kv.get('/pods/', { ...PREFIX, ...order })).kvs)).toBe(COUNT);
});

it('serves it as JSON', async () => {
  const response = await post('kv/range', { key: base64('/pods/'), range_end: base64('/pods0') });
  const { kvs, count } = await response.json();
  const decoded = kvs.map(({ key, value }) => ({
    key: Buffer.from(key, 'base64'),
    value: Buffer.from(value, 'base64'),
  }));
  expect([rightCount(decoded), count]).toEqual([COUNT, String(COUNT)]);
});

it('gives all previous values of a deleted prefix to the caller and to watchers', async () => {
  await fill('/gone/');
  const watch = (more = {}) =>
    client.watches.open('/gone/', { prefix: true, prevKv: true, ...more });
  const previous = async (watcher: ReturnType<typeof watch>) => {
    for await (const { events } of watcher) return rightCount(events.map(({ prevKv }) => prevKv));
    return 0;
  };
  const live = watch();
  await live.whenCreated();
  const asked = { key: base64('/gone/'), range_end: base64('/gone0'), prev_kv: true };
  const lines = await post('watch', { create_request: asked });
  const { header, prevKvs } = await client.kv.delete('/gone/', { ...PREFIX, prevKv: true });
  const resumed = watch({ startRevision: header?.revision, fragment: true });
  expect([rightCount(prevKvs), await previous(live), await previous(resumed)]).toEqual(
    Array(3).fill(COUNT),
  );
  const chunks: Buffer[] = [];
  let lineCount = 0;
  for await (const chunk of lines.body ?? []) {
    chunks.push(chunk);
    lineCount += chunk.filter((byte: number) => byte === 10).length;
    if (lineCount === 2) break;
  }
  const { events } = JSON.parse(Buffer.concat(chunks).toString().split('\n')[1] ?? '').result;
  expect(events).toHaveLength(COUNT);
  expect(events[0].prev_kv.value).toBe(valueAt('/gone/0').toString('base64'));
});

it('answers puts and keeps watches while other clients are slow to read lists', async () => {
  const lists = await Promise.all([1, 2, 3, 4].map(() => slowList('/pods')));
  const watcher = client.watches.open('/node', { prevKv: true });
  await watcher.whenCreated();
  for (let i = 0; i < 50; i++) await client.kv.put('/node', valueAt('/node'), { prevKv: true });
  let count = 0;
  for await (const { events } of watcher) {
    count += events.length;
    if (count === 50) break;
  }
  expect(await Promise.all(lists.map((rest) => rest()))).toEqual(Array(4).fill(COUNT));
  expect(member.log).not.toContain('dropped a response');
});

it.each([
  [150, 1e6],
  [1500, 80_000],
])('takes %i writes of %i bytes at once, and returns them in deletions', async (count, bytes) => {
  const keys = Array.from({ length: count }, (_, i) => `/burst/${i}`);
  const slowly = { timeoutMs: 120_000 };
  await Promise.all(keys.map((key) => client.kv.put(key, valueAt(key, bytes), slowly)));
  const deleted = keys.map((key) => client.kv.delete(key, { ...slowly, prevKv: true }));
  expect(rightCount((await Promise.all(deleted)).flatMap(({ prevKvs }) => prevKvs))).toBe(count);
});

it.each(['HTTP/1.1', 'HTTP/2'])('takes 100 JSON writes of 1 MB at once over %s', async (kind) => {
  const session = openSession(member.url);
  const put = (body: string) =>
    new Promise((resolve, reject) => {
      const headers = { 'content-length': body.length };
      const sent =
        kind === 'HTTP/2'
          ? session.request({ ...headers, ':method': 'POST', ':path': '/v3/kv/put' })
          : request(`${member.url}/v3/kv/put`, { method: 'POST', headers, agent: false });
      sent.on('response', (head) => resolve(head[':status'] ?? head.resume().statusCode));
      sent.on('error', reject).end(body);
    });
  const keys = Array.from({ length: 100 }, (_, i) => `/json/${i}`);
  const bodyOf = (key: string) =>
    JSON.stringify({ key: base64(key), value: valueAt(key, 1e6).toString('base64') });
  const statuses = await Promise.all(keys.map(bodyOf).map(put)).finally(() => session.destroy());
  expect(statuses).toEqual(Array(100).fill(200));
  const { prevKvs } = await client.kv.delete('/json/', { ...PREFIX, prevKv: true });
  expect(rightCount(prevKvs)).toBe(100);
});

it('lets a large JSON write pass those whose senders have stalled', async () => {
  const headers = { 'content-length': 3e6 };
  const stalled = Array.from({ length: 10 }, () =>
    request(`${member.url}/v3/kv/put`, { method: 'POST', headers, agent: false }),
  );
  await Promise.all(
    stalled.map((sent) => new Promise((done) => sent.on('error', done).write('{', done))),
  );
  const put = await post('kv/put', { key: base64('/past'), value: base64('v'.repeat(1e6)) });
  for (const sent of stalled) sent.destroy();
  expect(put.status).toBe(200);
});

it('compacts after a slow list has ended, and refuses new reads at once', async () => {
  await fill('/slow/', 2000);
  const rest = await slowList('/slow');
  const { revision = 0 } = (await client.kv.delete('/slow/', PREFIX)).header ?? {};
  await client.kv.compact(revision);
  await expect(client.kv.get('/slow/', { ...PREFIX, revision: revision - 1 })).rejects.toThrow(
    'compacted',
  );
  expect(await rest()).toBe(2000);
  await member.whenLogged(`compaction","compact-revision":${revision}`);
  expect(member.log).not.toContain('ended slow reads');
});

it('ends lists that delay a compaction for a minute, and never as if they were whole', async () => {
  await fill('/stuck/', 4000);
  const rest = await slowList('/stuck');
  const json = await unreadJsonList('/stuck');
  const { revision = 0 } = (await client.kv.delete('/stuck/', PREFIX)).header ?? {};
  await client.kv.compact(revision, { physical: true, timeoutMs: 200_000 });
  await expect(rest()).rejects.toThrow(/early: 14 .*compacted/);
  await expect(json.toArray()).rejects.toThrow('aborted');
  // The JSON reader was stalled for that minute too, but in nobody's way.
  expect(member.log).not.toContain('the client stopped reading');
  expect(rightCount((await client.kv.get('/pods/', PREFIX)).kvs)).toBe(COUNT);
});

it('drops JSON readers that have stalled, when another list waits for their memory', async () => {
  for (let i = 0; i < 12; i++) await client.kv.put(`/wide/${i}`, valueAt(`/wide/${i}`, 1.4e6));
  const lists = await Promise.all(Array.from({ length: 24 }, () => unreadJsonList('/wide')));
  await member.whenLogged('the client stopped reading');
  expect(rightCount((await client.kv.get('/pods/', PREFIX)).kvs)).toBe(COUNT);
  for (const list of lists) list.destroy();
});

it('stops cleanly during a list, and serves it after the restart', async () => {
  const rest = await slowList('/pods');
  expect((await member.stop()).signal ?? 'SIGTERM').toBe('SIGTERM');
  await expect(rest()).rejects.toThrow();
  await cluster.restart(member);
  expect(rightCount((await client.kv.get('/pods/', PREFIX)).kvs)).toBe(COUNT);
});
