// The one-line forms work, and wrong arguments from JavaScript are refused before anything is sent.
// Runs against a member in this process.
import { deepStrictEqual } from 'node:assert';
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import * as api from '../../client/index.ts';
import { useEtcd } from '../../server/testing/index.ts';

const etcd = useEtcd({ beforeAll, afterEach, afterAll });
const wrong = (value: unknown) => value as never;

it.each<[string, (client: api.EtcdClient) => unknown]>([
  ['value must be a string or a Uint8Array, got number', (c) => c.kv.put('a', wrong(42))],
  ['got Object', (c) => c.kv.put('a', wrong({}))],
  ['got Uint16Array', (c) => c.kv.put('a', wrong(new Uint16Array(1)))],
  ['is an await missing', (c) => c.kv.putJson('a', Promise.resolve(1))],
  ['must be JSON data', (c) => c.kv.putJson('a', undefined)],
  ['key must be', (c) => c.kv.delete(wrong([]), { prefix: true })],
  ['removes its whole range', (c) => c.kv.delete('a', wrong({ prefix: true, limit: 1 }))],
  ['did you mean ttlSeconds', (c) => c.kv.put('a', '', wrong({ ttl: 5 }))],
  ['did you mean lease', (c) => c.kv.put('a', '', wrong({ leaseId: 5n }))],
  ['did you mean prefix', (c) => c.kv.get('a', wrong({ prefx: true }))],
  ['did you mean timeoutMs', (c) => c.leases.list(wrong({ timeout: 5 }))],
  ['did you mean startRevision', (c) => c.watches.open('a', wrong({ startRevison: 1 }))],
  ['did you mean endpoints', () => new api.EtcdClient(wrong({ hosts: etcd.url }))],
  ['endpoints must be an array', () => new api.EtcdClient(wrong({ endpoints: undefined }))],
  ['credentials.user', () => new api.EtcdClient({ credentials: wrong({ username: 'a' }) })],
  ['options must be an object', (c) => c.kv.put('a', '', wrong(60))],
  ['options.prefix must be', (c) => c.kv.get('a', wrong({ prefix: 'true' }))],
  ["'descend'", (c) => c.kv.get('a', wrong({ sortOrder: 'desc' }))],
  ['got NaN', (c) => c.kv.get('a', { limit: Number.NaN })],
  ['mutually exclusive', (c) => c.kv.delete('a', { prefix: true, rangeEnd: 'z' })],
  ['ttlSeconds, lease', (c) => c.kv.put('a', '', { ttlSeconds: 5, lease: 1n })],
  ['a positive integer', (c) => c.kv.put('a', '', { ttlSeconds: 0 })],
  ['txn.compare', (c) => c.kv.txn({ compare: wrong([api.putOp('a', '')]) })],
  ['txn.success', (c) => c.kv.txn({ success: wrong([{ put: 'a' }]) })],
  ['in a transaction', () => api.putOp('a', '', wrong({ ttlSeconds: 5 }))],
  ['sign must be', () => api.compareVersion('a', wrong('>='), 1)],
  ['modRevision must be', () => api.compareMod('a', '=', wrong({}))],
  ['ttlSeconds must be an integer', (c) => c.leases.grant(wrong('60'))],
  ['id must be', (c) => c.cluster.memberRemove(wrong(1))],
  ['password must be', (c) => c.auth.userAdd('u', wrong(1234))],
  ['permission.type', (c) => c.auth.roleGrantPermission('r', wrong({ key: 'a', type: 'rw' }))],
  ['action must be', (c) => c.maintenance.downgrade(wrong('stop'), '')],
  ['must be a Session', (c) => new api.Mutex(wrong(c), 'm')],
  ['options.codec', (c) => api.Informer.open(c, 'a', wrong({}))],
])('refuses with "%s"', async (message, call) => {
  const { header } = await etcd.client.kv.put('a', 'kept');
  const failure = (async () => call(etcd.client))();
  await expect(failure).rejects.toThrow(TypeError);
  await expect(failure).rejects.toThrow(message);
  expect((await etcd.client.kv.get('a')).header?.revision).toBe(header?.revision);
});

it('accepts options with fields of the program, and has a default endpoint', async () => {
  const context = { timeoutMs: 60_000, requestId: 7, logger: {} };
  await etcd.client.kv.put(Buffer.from('a'), '1', context);
  await using unconnected = new api.EtcdClient();
  expect(unconnected.endpoints).toEqual(['127.0.0.1:2379']);
});

it('reads strings and JSON, and names the key of a bad value', async () => {
  const { kv } = etcd.client;
  expect([await kv.getString('a'), await kv.getJson('a')]).toEqual([undefined, undefined]);
  for (const text of ['', '\ufeff"é"']) {
    await kv.put('a', text);
    expect(await kv.getString('a')).toBe(text);
  }
  expect(await kv.getJson('a')).toBe('é');
  await kv.putJson('a', '7');
  expect(await kv.getJson('a', { validate: Number })).toBe(7);
  await kv.put('a', Uint8Array.of(255));
  await expect(kv.getString('a')).rejects.toThrow('invalid value of key a');
  await expect(kv.getJson('a')).rejects.toThrow('invalid value of key a');
});

it('lets one of many swaps win, and expires keys with a TTL', async () => {
  const { kv, leases } = etcd.client;
  const won = await Promise.all(
    ['0', '1', '2'].map((value) => kv.compareAndSwap('a', undefined, value, { ttlSeconds: 600 })),
  );
  expect(won.filter(Boolean)).toHaveLength(1);
  expect((await leases.list()).leases).toHaveLength(1);
  expect(await kv.compareAndSwap('a', 'other', 'x')).toBe(false);
  expect(await kv.compareAndSwap('a', `${won.indexOf(true)}`, 'x', { ignoreLease: true })).toBe(
    true,
  );
  await kv.put('b', '', { ttlSeconds: 600 });
  await etcd.advance(600_000);
  expect((await kv.get('', { prefix: true })).count).toBe(0);
});

it('scans one revision in pages, also in a namespace', async () => {
  await using app = new api.EtcdClient({ endpoints: [etcd.url], namespace: 'n/' });
  await etcd.client.kv.put('outside', '');
  for (const key of '12345') await app.kv.put(key, key);
  const seen = [];
  for await (const { key, value } of app.kv.scan('', { pageSize: 2, codec: api.jsonCodec() })) {
    seen.push([key, value]);
    await app.kv.delete('5');
  }
  expect(seen).toEqual([1, 2, 3, 4, 5].map((n) => [`${n}`, n]));
});

it.each(['', 'n/'])('prints responses in the namespace "%s"', async (namespace) => {
  await using app = new api.EtcdClient({ endpoints: [etcd.url], namespace });
  const { id } = await app.leases.grant(600);
  const { header } = await app.kv.put('a', Uint8Array.of(255), { lease: id });
  const response = await app.kv.get('a');
  const watcher = app.watches.open('a', { startRevision: header?.revision ?? 0 });
  const { value: batch } = await watcher[Symbol.asyncIterator]().next();
  for (const message of [response, batch]) {
    expect(JSON.stringify(message)).toContain(`"value":{"base64":"/w=="},"lease":"${id}"`);
    expect(inspect(message)).toContain("key: 'a'");
  }
  expect(JSON.stringify(await app.leases.timeToLive(id, { keys: true }))).toContain('["a"]');
  expect(`${response.kvs[0]?.key}`).toBe('a');
  deepStrictEqual(response, structuredClone(response));
});
