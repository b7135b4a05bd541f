// Calls avoid a member that is cut off from its peers or from the client. Uses three members in
// this process. A call that stays on such a member fails with its deadline.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../client/index.ts';
import { startCluster } from '../../server/testing/index.ts';

let cluster: Awaited<ReturnType<typeof startCluster>>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3 });
});
afterEach(() => cluster.heal());
afterAll(() => cluster.stop());

async function connected(endpoints = cluster.members.map(({ url }) => url)) {
  // Shorter than the server's own timeout, after which a read would be retried anyway.
  const client = new EtcdClient({ endpoints, requestTimeoutMs: 5000 });
  for (const endpoint of endpoints) await client.maintenance.status({ endpoint });
  return client;
}

it('moves waiting reads, fails a waiting write, and sends later calls elsewhere', async () => {
  await using client = await connected();
  const { id } = await client.leases.grant(600);
  const leader = await cluster.leader();
  await cluster.partition(cluster.members.find((member) => member !== leader) ?? leader);
  const reads = [1, 2, 3].map(() => client.kv.get('a'));
  const writes = await Promise.allSettled([1, 2, 3].map(() => client.kv.put('a', '')));
  await Promise.all(reads);
  expect(writes.flatMap((one) => (one.status === 'rejected' ? one.reason.message : []))).toEqual([
    expect.stringContaining('lost its leader'),
  ]);
  for (const call of [
    (c: EtcdClient) => c.kv.put('b', ''),
    (c: EtcdClient) => c.kv.getStream('b', { timeoutMs: 5000 }).next(),
    (c: EtcdClient) => c.leases.keepAliveOnce(id),
  ]) {
    await using fresh = await connected();
    for (let i = 0; i < 3; i++) await call(fresh);
  }
  expect((await client.kv.get('b')).kvs[0]?.version).toBe(3);
});

it('without quorum fails calls that require a leader, and lets others wait', async () => {
  await using client = await connected();
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader);
  for (const member of followers) await cluster.kill(member);
  await expect.poll(async () => (await leader.client.maintenance.status()).leader).toBe(0n);
  const options = { requireLeader: true };
  await expect(client.kv.get('a', options)).rejects.toThrow('no leader');
  await expect(client.kv.put('a', '', options)).rejects.toThrow('no leader');
  await expect(client.leases.keepAliveOnce(1n, options)).rejects.toThrow('no leader');
  expect((await client.kv.get('none', { serializable: true })).count).toBe(0);
  const waiting = client.kv.get('none', { timeoutMs: 60_000 });
  for (const member of followers) await cluster.restart(member);
  expect((await waiting).count).toBe(0);
});

it('moves reads from a member whose connection drops everything', async () => {
  const { url } = await cluster.leader();
  const sockets: Socket[] = [];
  const relay = createServer((socket) => {
    const member = connect(Number(new URL(url).port), '127.0.0.1');
    sockets.push(socket, member);
    socket.pipe(member).pipe(socket);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    relay.close();
  });
  await once(relay, 'listening');
  await using client = await connected([`127.0.0.1:${(relay.address() as AddressInfo).port}`, url]);
  for (const socket of sockets) socket.unpipe();
  for (let i = 0; i < 2; i++) expect((await client.kv.get('none')).count).toBe(0);
  for (let i = 0; i < 2; i++) await client.kv.put('c', '');
});
