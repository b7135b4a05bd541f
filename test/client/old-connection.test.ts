// Goal: a connection outlives its 2^30 stream IDs, and calls that end at once leave no stream.
// Method: a real member, and HTTP/2 sessions whose next ID is put forward. A failure means a client
// that stops for good after days or weeks.
import http2 from 'node:http2';
import { Metadata } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { EtcdClient, Mutex, Session } from '../../client/index.ts';
import { encodeLockRequest } from '../../lib/proto/gen/lock.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

const LOCK = {
  path: '/v3lockpb.Lock/Lock',
  encode: encodeLockRequest,
  decode: () => 'locked',
  repeatable: false,
};

let server: ServerProcess;
beforeAll(async () => {
  server = await ServerProcess.start(['--unsafe-no-fsync', '--grpc-keepalive-min-time=1ms']);
});
afterAll(() => server.remove());

async function connected(options = {}) {
  const connect = vi.spyOn(http2, 'connect');
  const client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT, ...options });
  onTestFinished(() => {
    connect.mockRestore();
    client.close();
  });
  await client.kv.get('a');
  const own = connect.mock.calls.findIndex(([url]) => String(url).includes(server.endpoint));
  const session: http2.ClientHttp2Session = connect.mock.results[own].value;
  const leaveIds = (count: number) => session.setNextStreamID(2 ** 31 + 1 - 2 * count);
  return { client, session, leaveIds };
}

it('sends each write once across the last stream ID', async () => {
  const { client, session, leaveIds } = await connected();
  leaveIds(10);
  await Promise.all(Array.from({ length: 50 }, () => client.kv.put('once', '')));
  expect((await client.kv.get('once')).kvs[0].version).toBe(50);
  await expect.poll(() => session.destroyed).toBe(true);
});

it.each<[string, (client: EtcdClient, lease: bigint) => Promise<unknown>]>([
  ['a call to one member', (client) => client.maintenance.hash(server.endpoint)],
  ['a watch', (client) => client.watches.open('a').whenCreated()],
  ['a renewal', (client, lease) => client.leases.keepAliveOnce(lease)],
  ['a snapshot', (client) => client.maintenance.snapshot().next()],
])('finds a new connection for %s', async (_, call) => {
  const { client, session, leaveIds } = await connected();
  leaveIds(1);
  await call(client, (await client.leases.grant(600)).id);
  await expect.poll(() => session.destroyed).toBe(true);
});

it('lets a call wait on the old connection, through its pings', async () => {
  const { client, session, leaveIds } = await connected({ keepAliveTimeMs: 50 });
  const mutex = new Mutex(await Session.open(client), 'waited');
  await mutex.lock();
  const lease = (await client.leases.grant(600)).id;
  leaveIds(1);
  const waiting = client.caller.unary(LOCK, { name: Buffer.from('waited'), lease });
  await client.kv.get('a');
  const ping = vi.spyOn(session, 'ping');
  await expect.poll(() => ping.mock.calls.length).toBeGreaterThan(2);
  await mutex.unlock();
  expect(await waiting).toBe('locked');
});

it('closes the streams of calls that end in the turn that began them', async () => {
  const { client, session } = await connected();
  const mutex = new Mutex(await Session.open(client, { ttlSeconds: 600 }), 'short');
  const request = vi.spyOn(session, 'request');
  const openCount = (path: string) =>
    request.mock.calls.filter(
      ([headers], i) => headers?.[':path'] === path && !request.mock.results[i].value.closed,
    ).length;
  for (let i = 0; i < 20; i++) {
    await mutex.lock();
    await mutex.unlock();
  }
  await expect.poll(() => openCount('/etcdserverpb.Watch/Watch')).toBe(0);

  await mutex.lock();
  const [{ id: lease }, abort] = [await client.leases.grant(600), new AbortController()];
  const context = { metadata: new Metadata(), deadlineMs: Infinity, signal: abort.signal };
  const [connection] = client.caller.pool.connections;
  const waiting = connection.unary(LOCK, { name: Buffer.from('short'), lease }, context);
  abort.abort();
  await expect(waiting).rejects.toThrow('Cancelled');
  await client.kv.get('a');
  await expect.poll(() => openCount(LOCK.path)).toBe(0);
});

it.each([0, 1, 2])('opens no stream for a call canceled after %i microtasks', async (count) => {
  const { client, session } = await connected();
  const [request, abort] = [vi.spyOn(session, 'request'), new AbortController()];
  const context = { metadata: new Metadata(), deadlineMs: Infinity, signal: abort.signal };
  const [connection] = client.caller.pool.connections;
  const waiting = connection.unary(LOCK, { name: Buffer.from('never'), lease: 0n }, context);
  connection.bidiStream(LOCK, context).on('error', () => undefined);
  for (let i = 0; i < count; i++) await Promise.resolve();
  abort.abort();
  await expect(waiting).rejects.toThrow('Cancelled');
  await client.kv.get('a');
  expect(request).toHaveBeenCalledOnce();
});

it('ends streams of renewals without a reset, of which Node.js tolerates few', async () => {
  const { client, session } = await connected();
  const request = vi.spyOn(session, 'request');
  const leased = await Session.open(client);
  await client.leases.keepAliveOnce(leased.leaseId);
  await leased.close();
  const codes = () => request.mock.results.map(({ value }) => value.closed && value.rstCode);
  await expect.poll(codes, { timeout: 20_000 }).toEqual([0, 0, 0, 0]);
});
