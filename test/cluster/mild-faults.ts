// Faults that are milder than a hung disk or a lost member. A failure means that a protection
// against a grave fault has caused an outage, or kept a dead process's lock.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { putOp } from '../../client/index.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { inTime } from '../support/failure.ts';
import { flipBit } from '../support/faulty-disk.ts';
import type { Tally } from '../support/tally.ts';
import { delay, retried, seconds, until } from '../support/until.ts';
import { fillColdData, renew, reopen } from './disk-rig.ts';

const TTL_SECONDS = 5;

const CHECKS = {
  'a slow leader ends a lease that nobody renews': deadLease,
  'a slow leader renews leases for its followers': forwardedRenewals,
  'a damaged member keeps voting while another is away': damagedVoter,
  'one passing read error on each of two members ends nothing': passingReadErrors,
  'the highest priority leads although it starts last': latePriority,
};

export async function runMildFaults(tally: Tally): Promise<void> {
  for (const [name, check] of Object.entries(CHECKS)) {
    await tally.runBeside(name, () =>
      TestCluster.run({ size: 3, hasFaultyDisk: true, isSupervised: true }, check),
    );
  }
}

/** Writes keep the leader's log busy, so that its commit index never stands still. */
async function withSlowLeader(
  cluster: TestCluster,
  body: (follower: TestMember) => Promise<string>,
) {
  const [leader, follower] = await cluster.leaderFirst();
  const put = () => void follower.client.kv.put('busy', '').catch(() => undefined);
  const timer = setInterval(put, 20);
  leader.disk.slowSyncs(300);
  return await body(follower).finally(() => clearInterval(timer));
}

function deadLease(cluster: TestCluster): Promise<string> {
  return withSlowLeader(cluster, async ({ client }) => {
    const { id } = await client.leases.grant(TTL_SECONDS);
    const grantedMs = performance.now();
    await client.kv.put('lock', '', { lease: id });
    await until(
      'the end of the lease',
      async () => (await client.kv.get('lock')).count === 0,
      20_000,
    );
    const livedMs = performance.now() - grantedMs;
    inTime(livedMs < 2 * TTL_SECONDS * 1000, `the lease lasted ${seconds(livedMs)}`);
    return `${TTL_SECONDS} s lasted ${seconds(livedMs)}`;
  });
}

function forwardedRenewals(cluster: TestCluster): Promise<string> {
  return withSlowLeader(cluster, async (follower) => {
    const { id } = await follower.client.leases.grant(2 * TTL_SECONDS);
    const answers = await Promise.allSettled(
      Array.from({ length: 20 }, (_, i) => delay(500 * i).then(() => renew(follower, id, 3000))),
    );
    const renewed = answers.filter(({ status }) => status === 'fulfilled').length;
    inTime(renewed >= 18, `only ${renewed} of 20 renewals were answered`);
    return `${renewed} of 20`;
  });
}

async function damagedVoter(cluster: TestCluster): Promise<string> {
  const [damaged, good, away] = cluster.members;
  await good.client.kv.put('cold', `COLD-VALUE${'x'.repeat(5000)}`);
  // With an index checkpoint, a start does not read every record into the cache.
  for (let first = 0; first < 101_000; first += 125) {
    const success = Array.from({ length: 125 }, (_, i) => putOp(`many/${first + i}`, ''));
    await good.client.kv.txn({ success });
  }
  const files = () => readdirSync(damaged.dataDir, { recursive: true }).join();
  await until('a checkpoint', () => /index\.image(,|$)/.test(files()));
  await reopen(cluster, damaged);
  await away.stop();
  await whenWritable(good);
  flipBit(damaged.dataDir, /\.sst$/, 'COLD-VALUE');
  await assert.rejects(damaged.client.kv.get('cold', { timeoutMs: 500 }));
  // The writes are spread out, because a member that exits and returns may take a few of them.
  for (let i = 0; i < 10; i++) await delay(500).then(() => whenWritable(good));
  await cluster.restart(away);
  return await whenAllRead(cluster, 1);
}

async function passingReadErrors(cluster: TestCluster): Promise<string> {
  const count = await fillColdData(cluster);
  const [a, b, c] = cluster.members;
  for (const { disk } of [a, b]) disk.fail('read', 1);
  await Promise.allSettled([a, b].map(readColdData));
  inTime(a.disk.injectedErrors + b.disk.injectedErrors === 2, 'the reads did not reach the disks');
  await whenWritable(c);
  return await whenAllRead(cluster, count);
}

/** The second best starts so much earlier that it is the first to qualify. */
async function latePriority(cluster: TestCluster): Promise<string> {
  const [, second, best] = await cluster.leaderFirst();
  second.addFlag('--leader-priority=1');
  best.addFlag('--leader-priority=5');
  await reopen(cluster, second);
  await delay(5000);
  await reopen(cluster, best);
  const startMs = performance.now();
  await until('the highest priority leads', async () => (await cluster.leader()) === best);
  return `after ${seconds(performance.now() - startMs)}`;
}

function whenWritable({ client }: TestMember): Promise<unknown> {
  return retried('a write', () => client.kv.put('k', '', { timeoutMs: 1000 }), 15_000);
}

function readColdData({ client }: TestMember) {
  return client.kv.get('cold', { prefix: true, timeoutMs: 3000 });
}

async function whenAllRead(cluster: TestCluster, count: number): Promise<string> {
  const startMs = performance.now();
  for (const member of cluster.members) {
    const { kvs } = await retried(`a read at ${member.name}`, () => readColdData(member), 60_000);
    assert.equal(kvs.length, count);
  }
  await cluster.compareHashes();
  return `all serve after ${seconds(performance.now() - startMs)}`;
}
