// A shared member as its tenants, root and an auditor meet it: crowded leases, every way to reach a
// key or a limit, and our own client under limits.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  compareVersion,
  EtcdClient,
  getOp,
  Mutex,
  putOp,
  Session,
  txnOp,
} from '../../../client/index.ts';
import { bundleConsole } from '../../../scripts/bundle-console.ts';
import { KeyRanges } from '../../../server/auth/key-ranges.ts';
import { MODE_HEADER } from '../../../server/console/guard.ts';
import { freePort } from '../../support/free-ports.ts';
import { ROOT } from '../../support/paths.ts';
import { b64, rawConnection, sharedEtcd } from './shared-etcd.ts';

async function crowd({ kv }, lease, count) {
  for (let first = 0; first < count; first += 100) {
    await kv.txn({
      success: Array.from({ length: 100 }, (_, i) => putOp(`/noisy/${first + i}`, '', { lease })),
    });
  }
}

it.each([100, 2500])(
  'checks the %i keys of a lease once, and follows their changes',
  async (count) => {
    const { root, noisy, quiet } = await sharedEtcd();
    const [{ id: lease }, { id: other }] = [
      await noisy.leases.grant(600),
      await root.leases.grant(600),
    ];
    await crowd(root, lease, count);
    const put = () => noisy.kv.put('/noisy/x', '', { lease });
    const intrude = () => expect(quiet.kv.put('/quiet/x', '', { lease })).rejects.toThrow('denied');
    await Promise.all([put(), intrude()]);
    const covers = vi.spyOn(KeyRanges.prototype, 'covers');
    onTestFinished(() => covers.mockRestore());
    await Promise.all([put(), intrude(), noisy.leases.keepAliveOnce(lease)]);
    expect(covers.mock.calls.length).toBeGreaterThan(0);
    expect(covers.mock.calls.length).toBeLessThan(20);
    const removals = [
      () => root.kv.delete('/root/x'),
      () => root.kv.put('/root/x', '', { lease: other }),
    ];
    const grant = () => root.auth.roleGrantPermission('noisy', { key: '/root/x', type: 'write' });
    for (const allow of [...removals, grant]) {
      await root.kv.put('/root/x', '', { lease });
      await expect(put()).rejects.toThrow('permission denied');
      await allow();
      await put();
    }
    await root.auth.roleRevokePermission('noisy', { key: '/root/x' });
    await expect(put()).rejects.toThrow('permission denied');
  },
);

it('audits each operation by its own kind, and lists what ran', async () => {
  const directory = mkdtempSync(`${tmpdir()}/etcd-ts-audit-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [secret, config] = ['/noisy/secret', '/noisy/config'];
  const { etcd, noisy } = await sharedEtcd({
    'audit-log-path': `${directory}/log`,
    'audit-policy': `rules: [{kinds: [read], prefixes: [${secret}]}, {kinds: [write], prefixes: [${config}]}]`,
  });
  const { kv, leases } = noisy;
  await kv.put(secret, '');
  await kv.txn({
    compare: [compareVersion(secret, '>', 0)],
    success: [getOp(secret)],
    failure: [putOp(secret, '')],
  });
  await kv.put(secret, '', { prevKv: true });
  await kv.delete(secret, { prevKv: true });
  const inner = {
    compare: [compareVersion('/noisy/x', '>', 0)],
    success: [putOp(config, '')],
    failure: [putOp('/noisy/y', '')],
  };
  await kv.txn({ success: [txnOp(inner)] });
  for (const [count, isAudited] of [
    [100, false],
    [0, true],
    [1500, true],
  ]) {
    const { id: lease } = await leases.grant(60);
    await crowd(noisy, lease, count);
    if (isAudited) await kv.put(config, '', { lease });
    await leases.revoke(lease);
  }
  await etcd.stop();
  const lines = readFileSync(`${directory}/log`, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const shown = ({ method, key, ranges }) =>
    `${method} ${key ?? ranges.slice(0, 3).map((one) => `${one.op} ${one.key}`)}`;
  expect(lines.map(shown)).toEqual([
    `Txn compare ${secret},success range ${secret}`,
    `Put ${secret}`,
    `DeleteRange ${secret}`,
    'Txn success put /noisy/y,compare /noisy/x',
    `Put ${config}`,
    `LeaseRevoke delete ${config}`,
    `Put ${config}`,
    `LeaseRevoke delete ${config},delete /noisy/0,delete /noisy/1`,
  ]);
  expect(lines.at(-1)).toMatchObject({ user: 'noisy', truncated: true, result: 'OK' });
});

it('lets root log in and count keys when tenants hold all that they can', async () => {
  const { etcd, root, noisy, quiet, post, login } = await sharedEtcd({
    'max-concurrent-streams': 8,
  });
  for (const { top } of [noisy, quiet]) {
    const counts = [1, 2, 3, 4, 5].map(() =>
      top.hotKeys(etcd.url, { durationMs: 200_000, limit: 1 }),
    );
    await expect(Promise.race(counts)).rejects.toThrow('too many requests');
  }
  expect(await root.top.hotKeys(etcd.url, { durationMs: 100, limit: 1 })).toMatchObject({
    keys: [],
  });
  const request = rawConnection(etcd.url);
  for (let i = 0; i < 4; i++) {
    const stream = request('/v3/watch', { 'content-type': 'application/json' });
    stream.end(JSON.stringify({ create_request: { key: b64('a') } }));
    await new Promise((done) => stream.once('data', done));
  }
  expect((await post('/v3/kv/range', { key: b64('a') }, await login('root'))).status).toBe(200);
});

it("charges the console's own requests to their user", async () => {
  await bundleConsole(ROOT);
  const page = `http://127.0.0.1:${await freePort()}`;
  const { root, login } = await sharedEtcd({ 'listen-console-urls': page });
  await root.tenants.setLimits({ user: 'noisy' }, { bytesPerSecond: 1 });
  const headers = { authorization: await login('noisy'), [MODE_HEADER]: 'read' };
  const ask = async () =>
    (await fetch(`${page}/api/leases`, { method: 'POST', body: '{"prefix":"/noisy/"}', headers }))
      .status;
  expect([await ask(), await ask()]).toEqual([200, 429]);
});

it('leaves no lease behind a refused write with a TTL', async () => {
  const { root, noisy } = await sharedEtcd();
  await root.tenants.setQuota('/noisy/', { maxBytes: 1 });
  await expect(noisy.kv.put('/noisy/a', '', { ttlSeconds: 600 })).rejects.toThrow('quota');
  await expect(
    noisy.kv.compareAndSwap('/quiet/a', undefined, '', { ttlSeconds: 600 }),
  ).rejects.toThrow('denied');
  await expect.poll(async () => (await root.leases.list()).leases).toEqual([]);
});

it('finishes a scan and an unlock under a rate limit, and keeps the session', async () => {
  const { etcd, root } = await sharedEtcd();
  const credentials = { user: 'noisy', password: 'PASSWORD' };
  const client = new EtcdClient({ endpoints: [etcd.url], credentials });
  onTestFinished(() => client.close());
  await crowd(root, 0n, 1500);
  const session = await Session.open(client);
  const mutex = new Mutex(session, '/noisy/lock');
  await mutex.lock();
  await root.tenants.setLimits({ user: 'noisy' }, { bytesPerSecond: 12_000 });
  const keys = [];
  for await (const { key } of client.kv.scan('/noisy/')) keys.push(key);
  expect(keys).toHaveLength(1501);
  await root.tenants.setLimits({ user: 'noisy' }, { bytesPerSecond: 1 });
  await expect(mutex.unlock({ timeoutMs: 1500 })).rejects.toMatchObject({ code: 'limitExceeded' });
  expect([session.lost.aborted, mutex.lost.aborted]).toEqual([false, false]);
  await Promise.all([mutex.unlock(), root.tenants.setLimits({ user: 'noisy' }, {})]);
  expect((await root.kv.get('/noisy/lock', { prefix: true })).count).toBe(0);
});
