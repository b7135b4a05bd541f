// Goal: a test's cluster fails and recovers as a real one does. Method: three members in this
// process are partitioned, killed and restarted. A failure means lost writes or idle faults.
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { must } from '../../../lib/base/assert.ts';
import { startCluster, type TestMember, useCluster } from '../../../server/testing/index.ts';
import { PATIENT } from '../../support/server-process.ts';

const flags = { 'snapshot-count': 10, 'snapshot-catchup-entries': 2 };
const cluster = useCluster({ beforeAll, afterEach, afterAll }, { client: PATIENT, flags });

async function localCount({ client }: TestMember): Promise<number> {
  return (await client.kv.get('', { prefix: true, serializable: true })).count;
}

it('elects another leader when the leader is cut off, and heals', async () => {
  const old = await cluster.leader();
  await cluster.partition(old);
  const next = await cluster.leader();
  expect(next.name).not.toBe(old.name);
  await next.client.kv.put('a', '');
  await expect(old.client.kv.get('a', { timeoutMs: 200 })).rejects.toThrow();
  expect(await localCount(old)).toBe(0);
  await cluster.heal();
  await expect.poll(() => localCount(old)).toBe(1);
});

it('sends a snapshot to a member that was down, and keeps all over a restart of all', async () => {
  const old = await cluster.leader();
  await cluster.kill(old);
  const { client } = await cluster.leader();
  for (let i = 0; i < 50; i++) await client.kv.put(`key-${i}`, 'value');
  await cluster.restart(old);
  await expect.poll(() => localCount(old)).toBe(50);
  const metrics = await (await fetch(`${old.url}/metrics`)).text();
  expect(metrics).toMatch(/etcd_network_snapshot_receive_success\{.*\} [1-9]/);
  for (const member of cluster.members) await member.kill();
  for (const member of cluster.members) await member.restart();
  expect(await Promise.all(cluster.members.map(localCount))).toEqual([50, 50, 50]);
});

it('expires a lease on every member, also right after a failover', async () => {
  const old = await cluster.leader();
  await old.client.kv.put('a', '', { lease: (await old.client.leases.grant(600)).id });
  await old.restart();
  await cluster.advance(602_000);
  expect(await Promise.all(cluster.members.map(localCount))).toEqual([0, 0, 0]);
});

it('says that there is no quorum, and has one after a reset', async () => {
  await cluster.kill(must(cluster.members[0], 'a member'));
  await cluster.partition(must(cluster.members[1], 'a member'));
  await expect(cluster.leader()).rejects.toThrow('no quorum');
  await cluster.reset();
  for (const { client, name } of cluster.members) await client.kv.put(name, '');
});

it('refuses strangers and impossible sizes', async () => {
  await expect(cluster.kill({ ...(await cluster.leader()) })).rejects.toThrow(RangeError);
  await expect(startCluster({ members: 0 })).rejects.toThrow('1 to 9 members');
});
