// What one tenant, or somebody without a user, must not be able to do to a running member.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { MemoryPool } from '../../../lib/base/memory-pool.ts';
import { b64, rawConnection, sharedEtcd } from './shared-etcd.ts';

it('serves lists beside a tenant that does not read its own', async () => {
  // Without ticks no unread response is dropped, so a list that waited for that would hang.
  const tick = vi.spyOn(MemoryPool.prototype, 'tick').mockReturnValue();
  onTestFinished(() => tick.mockRestore());
  const { etcd, root, noisy, quiet, login, log } = await sharedEtcd({
    'max-pending-response-bytes': 4e6,
  });
  for (let i = 0; i < 2; i++) await noisy.kv.put(`/noisy/${i}`, 'x'.repeat(1e6));
  const token = await login('noisy');
  const list = Buffer.from('\0\0\0\0\x12\x0a\x07/noisy/\x12\x07/noisy0', 'latin1');
  for (let c = 0; c < 5; c++) {
    const request = rawConnection(etcd.url);
    for (let i = 0; i < 10; i++) request('/etcdserverpb.KV/Range', { token }).end(list);
  }
  const usage = async () => (await root.tenants.usage(etcd.url, { user: 'noisy' })).users[0];
  await expect
    .poll(usage)
    .toSatisfy(({ requests, sentBytes }) => requests === 52 && sentBytes > 2e6);
  await quiet.kv.get('/quiet/', { prefix: true });
  expect((await root.kv.get('/noisy/', { prefix: true })).count).toBe(2);
  expect(log.join()).not.toContain('dropped a response');
});

it('answers every message of a flood on several streams, a few in each turn', async () => {
  const { etcd, quiet, root, login } = await sharedEtcd();
  const token = await login('noisy');
  const requests = async () =>
    (await root.tenants.usage(etcd.url, { user: 'noisy' })).users[0]?.requests ?? 0;
  await quiet.kv.put('/quiet/a', '');
  await requests();
  const request = rawConnection(etcd.url);
  const cancel = '\0\0\0\0\x02\x12\0';
  for (let i = 0; i < 10; i++)
    request('/etcdserverpb.Watch/Watch', { token }).resume().write(cancel.repeat(5000));
  let servedMeanwhile = 0;
  while ((await requests()) < 50_000) servedMeanwhile++;
  expect(servedMeanwhile).toBeGreaterThan(20);
  expect(await requests()).toBe(50_000);
});

it('lists large and small values of a tenant in steps, complete and in order', async () => {
  const { quiet } = await sharedEtcd();
  const sizes = [600_000, 0, 1, 600_000, 2, 3];
  for (const [i, size] of sizes.entries()) await quiet.kv.put(`/quiet/${i}`, 'x'.repeat(size));
  const { kvs } = await quiet.kv.get('/quiet/', { prefix: true });
  expect(kvs.map(({ value }) => value.length)).toEqual(sizes);
});

const MB = Buffer.alloc(1e6, 'A');
const UNFINISHED = {
  'HTTP/1.1': (url, refused) => {
    const socket = connect(Number(new URL(url).port), '127.0.0.1')
      .on('error', () => undefined)
      .on('close', refused)
      .resume();
    socket.write('POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4000001\r\n\r\n');
    for (let i = 0; i < 4; i++) socket.write(MB);
    onTestFinished(() => void socket.destroy());
  },
  'HTTP/2': (url, refused) => {
    const stream = rawConnection(url)('/v3/kv/put', { 'content-type': 'application/json' });
    stream.on('response', (headers) => headers[':status'] === 429 && refused());
    for (let i = 0; i < 4; i++) stream.write(MB);
  },
  WebSocket: (url, refused) => {
    const socket = new WebSocket(`${url}/v3/watch`, { generateMask: (mask) => mask.fill(0) })
      .on('error', () => undefined)
      .on('close', refused);
    socket.on('open', () => {
      for (let i = 0; i < 4; i++) socket.send(MB, { fin: false });
    });
    onTestFinished(() => socket.terminate());
  },
  'gRPC call': (url, refused) => unfinishedMessage(url, '/etcdserverpb.KV/Put', refused),
  'gRPC stream': (url, refused) => unfinishedMessage(url, '/etcdserverpb.Watch/Watch', refused),
};

function unfinishedMessage(url: string, path: string, refused: () => void) {
  const stream = rawConnection(url)(path).on(
    'response',
    (headers) => headers['grpc-status'] === '8' && refused(),
  );
  stream.write(Buffer.concat([Uint8Array.of(0, 0, 0x10, 0, 0), MB]));
}

it.each(Object.keys(UNFINISHED))('bounds unfinished requests: %s', async (kind) => {
  const { etcd, quiet, post, login } = await sharedEtcd();
  let refused = 0;
  for (let i = 0; i < 19; i++) UNFINISHED[kind](etcd.url, () => refused++);
  await expect.poll(() => refused).toBeGreaterThanOrEqual(3);
  await quiet.kv.put('/quiet/large', MB);
  const put = { key: b64('/quiet/large'), value: MB.toString() };
  expect((await post('/v3/kv/put', put, await login('quiet'))).status).toBe(200);
});

it('refuses an outdated JWT for everything that needs root', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-jwt-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'key'), 'k'.repeat(32));
  const { root, post, login } = await sharedEtcd({
    'auth-token': `jwt,sign-method=HS256,priv-key=${directory}/key`,
  });
  const old = await login('root');
  await root.auth.userChangePassword('root', 'PASSWORD');
  for (const path of [
    'auth/user/add',
    'auth/user/grant',
    'auth/disable',
    'maintenance/snapshot',
    'cluster/member/remove',
    'kv/compaction',
    'lease/revoke',
  ]) {
    expect((await post(`/v3/${path}`, {}, old)).text, path).toContain(
      'revision of auth store is old',
    );
  }
  // A client with the password logs in again.
  await root.auth.roleAdd('new');
});

it('refuses a lock over a quota with ResourceExhausted', async () => {
  const { root, noisy, post, login } = await sharedEtcd();
  await root.tenants.setQuota('/noisy/', { maxKeys: 1 });
  await noisy.kv.put('/noisy/a', '');
  const lock = { name: b64('/noisy/lock'), lease: `${(await noisy.leases.grant(60)).id}` };
  const { text } = await post('/v3/lock/lock', lock, await login('noisy'));
  expect(JSON.parse(text)).toMatchObject({ code: 8, message: expect.stringContaining('quota') });
});

it('keeps refused writes out of the raft log', async () => {
  const { root, noisy, post } = await sharedEtcd();
  await root.tenants.setQuota('/noisy/', { maxKeys: 1 });
  await noisy.kv.put('/noisy/a', '');
  const index = async () => (await root.maintenance.status()).raftIndex;
  const before = await index();
  await expect(noisy.kv.put('/quiet/a', '')).rejects.toThrow('permission denied');
  await expect(noisy.kv.delete('/quiet/a')).rejects.toThrow('permission denied');
  await expect(noisy.auth.roleAdd('mine')).rejects.toThrow('permission denied');
  await expect(noisy.kv.put('/noisy/b', '')).rejects.toThrow('quota exceeded');
  expect(
    (await post('/v3/kv/txn', { success: [{ requestPut: { key: b64('a') } }] })).text,
  ).toContain('user name is empty');
  expect(await index()).toBe(before);
});

it('warns at start of the ways around users', async () => {
  const { etcd, log } = await sharedEtcd({ 'enable-v2': true });
  expect(log.join()).not.toContain('authentication is enabled, but');
  await etcd.restart();
  await expect
    .poll(() => log.join())
    .toMatch(/peer port requires no client certificate.*v2 API has no users/s);
});
