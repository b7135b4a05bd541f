// What a member does while it waits for a repair, and when one is interrupted. A failure means a
// member that needs a person although its peers have the data, or that takes a bad copy.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { AlarmAction, AlarmType } from '../../lib/proto/gen/rpc.ts';
import { startServer } from '../../server/embed/index.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { invariant } from '../support/failure.ts';
import { flipBit } from '../support/faulty-disk.ts';
import type { Tally } from '../support/tally.ts';
import { retried, until } from '../support/until.ts';
import { reopen } from './disk-rig.ts';

const COLD = 'COLD-VALUE';
const STEPS = [
  ...['repairAfterDownload', 'repairBeforeSnapshot', 'repairAfterSnapshot'],
  ...['repairAfterSetAside', 'repairBeforePointer', 'repairAfterSwap'],
];

const CHECKS = {
  'a member that cannot start answers probes, and takes no copy under a CORRUPT alarm': waiting,
  'a member that cannot start repairs from one peer while the third is away': fromOnePeer,
  'a repair that is killed at each step resumes, and counts once': killed,
  'read errors on all members end with their cause': passing,
  'a write that meets damage does not end a quorum of two': inWrite,
  'an embedded member repairs damage that stopped its last start': embedded,
};

export async function runRepairs(tally: Tally): Promise<void> {
  for (const [name, check] of Object.entries(CHECKS)) {
    await tally.run(name, () =>
      TestCluster.run({ size: 3, hasFaultyDisk: true, hasFailpoints: true }, async (cluster) => {
        await cluster.anyClient().kv.put('cold', COLD);
        for (const member of cluster.members) await reopen(cluster, member);
        await check(cluster, ...cluster.members);
        for (const { client } of cluster.running) {
          const { kvs } = await retried('a read', () => client.kv.get('cold', { timeoutMs: 1000 }));
          assert.equal(String(kvs[0].value), COLD);
        }
        return `revision ${await cluster.compareHashes()}`;
      }),
    );
  }
  await tally.run('with users and a plain peer port, only a member gets the store', () =>
    TestCluster.run({ size: 3, users: { root: 'secret' } }, withUsers),
  );
}

async function withUsers(cluster: TestCluster) {
  const [a, b] = cluster.members;
  await b.client.kv.put('cold', COLD);
  await reopen(cluster, a);
  const { header, members } = await b.client.cluster.memberList();
  await damage(a);
  const headers = {
    'x-server-version': '3.7.1',
    'x-min-cluster-version': '3.0.0',
    'x-etcd-cluster-id': header.clusterId.toString(16),
    'x-server-from': members.find(({ name }) => name === a.name).id.toString(16),
  };
  for (const ticket of [{}, { 'x-etcd-ts-repair-ticket': 'guessed' }]) {
    await until('the refusal of a stranger', async () => {
      const request = { method: 'POST', headers: { ...headers, ...ticket } };
      const response = await fetch(`${b.peerUrl}/etcd-ts/store-copy`, request);
      invariant(response.status === 403, `a stranger got the status ${response.status}`);
      return (await response.text()).includes('does not confirm');
    });
  }
  await cluster.restart(a);
  await a.whenLogged('repaired the store from a peer');
  const { kvs } = await retried('a read', () => a.client.kv.get('cold', { timeoutMs: 1000 }));
  assert.equal(String(kvs[0].value), COLD);
}

async function damage(member: TestMember) {
  await member.stop();
  flipBit(member.dataDir, /\.sst$/, COLD);
}

function recordOf({ dataDir }: TestMember) {
  return JSON.parse(readFileSync(`${dataDir}/member/rocks/REPAIR`, 'utf8'));
}

async function waiting(cluster: TestCluster, a: TestMember, b: TestMember) {
  const alarm = (action) =>
    retried('the alarm', async () => {
      const body = JSON.stringify({ action, alarm: AlarmType.corrupt, memberID: '0' });
      assert.ok((await fetch(`${b.url}/v3/maintenance/alarm`, { method: 'POST', body })).ok);
    });
  await alarm(AlarmAction.activate);
  await damage(a);
  await cluster.launch(a);
  await a.whenLogged('under a CORRUPT alarm');
  await a.whenProbed('/livez', 200);
  await a.whenProbed('/health?serializable=true', 200);
  for (const path of ['/readyz', '/health']) assert.match(await a.whenProbed(path, 503), /damaged/);
  assert.match(await a.whenProbed('/metrics', 200), /^etcd_disk_damaged 1/m);
  assert.doesNotMatch(a.log, /repairing the store/);
  await alarm(AlarmAction.deactivate);
}

async function fromOnePeer(cluster: TestCluster, a: TestMember, b: TestMember, c: TestMember) {
  await c.stop();
  await damage(a);
  await cluster.restart(a);
  await retried('a write', () => b.client.kv.put('k', 'v', { timeoutMs: 1000 }));
  await cluster.restart(c);
}

/** A read fails alone. A write cannot be skipped, so the member needs its repair at once. */
async function inWrite(cluster: TestCluster, a: TestMember, b: TestMember, c: TestMember) {
  await c.stop();
  await retried('a write', () => b.client.kv.put('k', 'v', { timeoutMs: 1000 }));
  flipBit(a.dataDir, /\.sst$/, COLD);
  await assert.rejects(a.client.kv.get('cold', { timeoutMs: 2000 }));
  await a.whenLogged('the healthy members are no quorum');
  await b.client.kv.put('k', 'v');
  assert.doesNotMatch(a.log, /restarting to repair/);
  await b.client.kv.put('cold', '', { ignoreValue: true }).catch(() => undefined);
  await a.whenLogged('repaired the store from a peer');
  await retried('a write', () => b.client.kv.put('k', 'v', { timeoutMs: 1000 }));
  await cluster.restart(c);
}

async function killed(cluster: TestCluster, _a: TestMember, b: TestMember) {
  const env: Record<string, string> = {};
  const member = await cluster.create({ name: 'd', env });
  await cluster.join(member, false);
  await reopen(cluster, member);
  await damage(member);
  for (const step of STEPS) {
    // The copy is then beyond the end of the member's log.
    await retried('a write', () => b.client.kv.put(step, ''));
    env.GOFAIL_FAILPOINTS = `${step}=panic`;
    await cluster.launch(member);
    await until(step, () => !member.isRunning && member.log.includes(`"${step}"`), 60_000);
  }
  env.GOFAIL_FAILPOINTS = '';
  await cluster.restart(member);
  assert.equal(recordOf(member).failures, 0);
  assert.ok(recordOf(member).attemptsMs.length <= 1);
}

async function passing(_: TestCluster, ...members: TestMember[]) {
  for (const { disk } of members) disk.fail('read');
  await Promise.all(members.map(({ client, endpoint }) => client.maintenance.scrub(endpoint)));
  for (const member of members) await member.whenLogged('no healthy member answers');
  for (const { disk } of members) disk.heal();
  for (const member of members) await member.whenProbed('/readyz', 200);
  // The last one may be repaired, if the others have recovered before its next review.
  assert.ok(members.filter((member) => recordOf(member).attemptsMs.length > 0).length <= 1);
}

async function embedded(cluster: TestCluster, a: TestMember) {
  await damage(a);
  const flags = {
    ...{ name: a.name, 'data-dir': a.dataDir },
    ...{ 'listen-client-urls': a.url, 'advertise-client-urls': a.url },
    ...{ 'listen-peer-urls': a.peerUrl, 'initial-advertise-peer-urls': a.peerUrl },
  };
  await assert.rejects(startServer({ flags }), /checksum mismatch/);
  await (await startServer({ flags })).stop();
  assert.equal(recordOf(a).attemptsMs.length, 1);
  await cluster.restart(a);
}
