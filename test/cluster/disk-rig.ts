// What the checks of faulty disks share: a load, a lease that must survive, and uncached data.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { inLanes } from '../support/suite.ts';
import { delay, retried } from '../support/until.ts';
import { SteadyLoad } from './steady-load.ts';

export const LEASE_SECONDS = 4;

/** Runs `body` while a lease is renewed at every member. The lease must be there afterwards. */
export async function holdingLease<T>(
  cluster: TestCluster,
  body: (id: bigint) => Promise<T>,
): Promise<T> {
  const { id } = await cluster.anyClient().leases.grant(LEASE_SECONDS);
  const timer = setInterval(() => {
    for (const member of cluster.running) renew(member, id, 1000).catch(() => undefined);
  }, 500);
  try {
    const result = await body(id);
    // A lease that has run out is revoked within half a second.
    await delay(1000);
    const { ttl } = await retried('the lease', () => cluster.anyClient().leases.timeToLive(id));
    assert.ok(ttl > 0, 'the lease is lost');
    await revoke(cluster, id);
    return result;
  } finally {
    clearInterval(timer);
  }
}

/** A member that catches up by a snapshot cannot answer the writes that the snapshot contains. */
async function revoke(cluster: TestCluster, id: bigint): Promise<void> {
  const { leases } = cluster.anyClient();
  try {
    await leases.revoke(id);
  } catch (error) {
    const isApplied = /timed out/.test(error.message) && (await leases.timeToLive(id)).ttl < 0;
    if (!isApplied) throw error;
  }
}

export async function renew({ endpoint }: TestMember, id: bigint, timeoutMs: number) {
  const response = await fetch(`http://${endpoint}/v3/lease/keepalive`, {
    method: 'POST',
    body: JSON.stringify({ ID: String(id) }),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const text = await response.text();
  if (!text.includes('"TTL"')) throw new Error(text);
}

/** Also under writes and watches, none of which may be lost, and with equal hashes in the end. */
export async function underLoad<T>(
  cluster: TestCluster,
  body: (id: bigint) => Promise<T>,
): Promise<T> {
  const load = await SteadyLoad.start({
    endpoints: cluster.endpoints,
    putsPerSecond: 100,
    watcherCount: 3,
  });
  try {
    const result = await holdingLease(cluster, body);
    assert.deepEqual(await load.finish(), []);
    assert.equal(cluster.running.length, cluster.members.length, 'a member has exited');
    await cluster.compareHashes();
    return result;
  } finally {
    load.close();
  }
}

export async function inRole(cluster: TestCluster, role: string): Promise<TestMember> {
  return role === 'leader' ? await cluster.leader() : (await cluster.followers())[0];
}

/** A start turns RocksDB's log into tables. */
export async function reopen(cluster: TestCluster, member: TestMember) {
  await member.stop();
  await cluster.restart(member);
  await retried('a connection', () => member.status());
}

/** Leaves keys with the prefix `cold` that no member has in its cache, and returns their number. */
export async function fillColdData(cluster: TestCluster): Promise<number> {
  const keys = Array.from({ length: 200 }, (_, i) => `cold${i}`);
  const put = (key: string) => cluster.anyClient().kv.put(key, randomBytes(20_000));
  await inLanes(keys, 10, (key) => retried('a write', () => put(key)));
  for (const member of cluster.members) await reopen(cluster, member);
  return keys.length;
}
