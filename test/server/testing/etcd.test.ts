// Goal: the etcd of a test is the whole server, and does what the test tells it. Method: one member
// in this process, through the client and HTTP. A failure means that users' tests are misled.
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { GrpcStatus } from '../../../lib/base/errors.ts';
import { AlarmType } from '../../../lib/proto/gen/rpc.ts';
import { BboltReader } from '../../../server/storage/bbolt/bbolt-reader.ts';
import { checkSnapshotFile } from '../../../server/storage/bbolt/snapshot-file.ts';
import { MemoryFile } from '../../../server/storage/memory/memory-file.ts';
import { startEtcd, useEtcd } from '../../../server/testing/index.ts';
import { PATIENT } from '../../support/server-process.ts';

const etcd = useEtcd({ beforeAll, afterEach, afterAll }, { client: PATIENT });

async function keys(client: EtcdClient = etcd.client): Promise<string[]> {
  return (await client.kv.get('', { prefix: true })).kvs.map(({ key }) => utf8Text(key));
}

function post(path: string, body: object): Promise<Response> {
  return fetch(`${etcd.url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
}

it('serves JSON, health and metrics, and advertises its URL', async () => {
  await post('kv/put', { key: btoa('a'), value: btoa('1') });
  expect(await keys()).toEqual(['a']);
  expect(await (await fetch(`${etcd.url}/health`)).json()).toMatchObject({ health: 'true' });
  expect(await (await fetch(`${etcd.url}/metrics`)).text()).toContain('mvcc_keys_total 1\n');
  expect(await etcd.client.syncEndpoints()).toEqual([etcd.url]);
});

it('sends a snapshot, and frees space by compaction and defragmentation', async () => {
  const { kv, maintenance } = etcd.client;
  await kv.put('big', 'x'.repeat(1 << 20));
  const { header } = await kv.put('big', 'small');
  await kv.compact(header?.revision ?? 0, { physical: true });
  expect((await maintenance.status()).dbSize).toBeGreaterThan(1 << 20);
  await maintenance.defragment(etcd.url);
  expect((await maintenance.status()).dbSize).toBeLessThan(1 << 20);
  const file = new MemoryFile();
  for await (const { blob } of maintenance.snapshot())
    file.write(blob, blob.length, file.sizeBytes());
  checkSnapshotFile(file);
  expect([...new BboltReader(file).pairs(utf8Bytes('key'))]).toHaveLength(1);
});

it('expires the leases whose time has passed, more than one pass of them', async () => {
  const { kv, leases } = etcd.client;
  await Promise.all(Array.from({ length: 600 }, () => leases.grant(600)));
  const long = await leases.grant(7200);
  await kv.put('long', '', { lease: long.id });
  await kv.put('short', '', { lease: (await leases.grant(3600)).id });
  await etcd.advance(3_600_000);
  expect(await keys()).toEqual(['long']);
  expect((await leases.list()).leases).toHaveLength(1);
  expect((await leases.timeToLive(long.id)).ttl).toBeLessThanOrEqual(3600);
});

it('fails as many calls as it was told to, without executing them', async () => {
  await etcd.failNext('Put', 'noSpace');
  await etcd.failNext('KV/Put', GrpcStatus.unavailable);
  await etcd.failNext('/etcdserverpb.Watch/Watch', 'internal');
  await expect(etcd.client.kv.put('a', '')).rejects.toMatchObject({ code: 'noSpace' });
  expect((await post('kv/put', { key: btoa('b') })).status).toBe(503);
  const watch = await post('watch', { create_request: { key: btoa('a') } });
  expect(await watch.text()).toContain('injected');
  await etcd.client.kv.put('c', '');
  expect(await keys()).toEqual(['c']);
});

it('delays calls and streams until that is turned off', async () => {
  await etcd.delay('Put', 100);
  await etcd.delay('LeaseKeepAlive', 100);
  const startMs = performance.now();
  await etcd.client.kv.put('late', '');
  await (await post('lease/keepalive', { ID: 1 })).text();
  expect(performance.now() - startMs).toBeGreaterThan(190);
  await etcd.delay('Put', 3_600_000);
  await expect(etcd.client.kv.put('never', '', { timeoutMs: 50 })).rejects.toThrow(/deadline/i);
  await etcd.delay('Put', 0);
  await etcd.client.kv.put('now', '');
  expect(await keys()).toEqual(['late', 'now']);
});

it('resets keys, leases, users, roles, alarms and faults without a password', async () => {
  const { auth, kv, leases, maintenance } = etcd.client;
  await leases.grant(600);
  await kv.put('a', '');
  await auth.userAdd('root', 'secret');
  await auth.roleAdd('root');
  await auth.userGrantRole('root', 'root');
  await auth.enable();
  await expect(keys()).rejects.toThrow('user name is empty');
  const credentials = { user: 'root', password: 'secret' };
  await using root = new EtcdClient({ endpoints: [etcd.url], credentials, ...PATIENT });
  await root.maintenance.activateAlarm({ memberId: 1n, alarm: AlarmType.corrupt });
  await etcd.failNext('Range', 'internal');
  await etcd.reset();
  expect(await keys()).toEqual([]);
  expect((await leases.list()).leases).toEqual([]);
  expect((await auth.userList()).users).toEqual([]);
  expect((await auth.roleList()).roles).toEqual([]);
  expect((await maintenance.alarms()).alarms).toEqual([]);
});

it('keeps its data over restarts, also when they overlap', async () => {
  await etcd.client.kv.put('a', '');
  await etcd.kill();
  await expect(fetch(`${etcd.url}/health`)).rejects.toThrow();
  await Promise.all([etcd.restart(), etcd.restart()]);
  await etcd.client.kv.put('b', '');
  expect(await keys()).toEqual(['a', 'b']);
});

it('refuses what makes no sense', async () => {
  await expect(etcd.failNext('Get', 'noSpace')).rejects.toThrow(/no method "Get".*Range/);
  await expect(etcd.failNext('Put', 'ok')).rejects.toThrow(RangeError);
  await expect(etcd.delay('Put', -1)).rejects.toThrow(RangeError);
  await expect(etcd.advance(Number.NaN)).rejects.toThrow(RangeError);
  await expect(startEtcd({ flags: { nonsense: 1 } })).rejects.toThrow('not defined: -nonsense');
  await expect(startEtcd({ flags: { 'data-dir': 'x' } })).rejects.toThrow('a member in memory');
  await expect(startEtcd({ flags: { 'listen-client-urls': etcd.url } })).rejects.toThrow('in use');
  const stopped = await startEtcd();
  await Promise.all([stopped.stop(), stopped.stop()]);
  await expect(stopped.restart()).rejects.toThrow('has been stopped');
});

it('runs 100 times side by side', async () => {
  const all = await Promise.all(Array.from({ length: 100 }, () => startEtcd({ client: PATIENT })));
  try {
    await Promise.all(all.map(({ client, url }) => client.kv.put(url, '')));
    for (const { client, url } of all) expect(await keys(client)).toEqual([url]);
  } finally {
    await Promise.all(all.map(({ stop }) => stop()));
  }
});
