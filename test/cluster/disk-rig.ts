// What the checks of hung and damaged disks share: members whose disks can hang, and a load with a
// lease that must survive.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { hangablePrefix } from '../support/bad-disk.ts';
import { SteadyLoad } from './steady-load.ts';
import { delay, retried, type TestCluster, type TestMember } from './test-cluster.ts';

export const LEASE_SECONDS = 4;

export async function foundHangable(cluster: TestCluster, names = ['a', 'b', 'c']) {
  for (const name of names) {
    await cluster.create({ name, kind: 'ours', prefix: hangablePrefix(join(cluster.root, name)) });
  }
  await cluster.foundWith(cluster.members);
}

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
    await cluster.anyClient().leases.revoke(id);
    return result;
  } finally {
    clearInterval(timer);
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

/** Resolves with the page once it has that status. */
export function whenProbed({ name, endpoint }: TestMember, path: string, status: number) {
  return retried(`${path} of ${name} answers ${status}`, async () => {
    const response = await fetch(`http://${endpoint}${path}`, {
      signal: AbortSignal.timeout(2000),
    });
    const text = await response.text();
    if (response.status !== status) throw new Error(text);
    return text;
  });
}

export function whenLogged(member: TestMember, text: string) {
  return retried(`${member.name} logs "${text}"`, async () => {
    if (!member.log.includes(text)) throw new Error('not yet');
  });
}

export async function inRole(cluster: TestCluster, role: string): Promise<TestMember> {
  return role === 'leader' ? await cluster.leader() : (await cluster.followers())[0];
}
