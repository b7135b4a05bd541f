// One flipped bit in each kind of file, on the leader and on a follower, running or stopped. The
// cluster must end with equal hashes and its lease, without a person. Where no repair is safe,
// nothing may be deleted.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { putOp } from '../../client/index.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { compiled, flipBit } from '../support/faulty-disk.ts';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { retried } from '../support/until.ts';
import { inRole, reopen, underLoad } from './disk-rig.ts';

const COLD = 'COLD-VALUE';
const FILES = {
  table: [/\.sst$/, COLD],
  footer: [/\.sst$/, -3],
  manifest: [/MANIFEST-\d+$/, 12],
  pointer: [/^rocks\/CURRENT$/, 15],
  manifestPointer: [/\d\/CURRENT$/, 2],
  storeLog: [/\d\.log$/, 12],
  raftLog: [/\.wal$/, 'WARM-VALUE'],
  raftSnapshot: [/\.snap$/, 50],
};
/** Only a store with many keys has one. */
const CHECKPOINT = [/index\.image$/, 5000];

export async function runRepairAtStart(tally: Tally): Promise<void> {
  for (const role of ['leader', 'follower']) {
    await tally.run(`a ${role} repairs its store at start`, () =>
      TestCluster.run({ args: [] }, async (cluster) => (await atStart(cluster, role)) ?? ''),
    );
  }
}

export async function runDamagedDisks(tally: Tally): Promise<void> {
  const check = (name: string, flags: string[], body) =>
    tally.run(name, () =>
      TestCluster.run({ args: flags }, async (cluster) => (await body(cluster)) ?? ''),
    );
  for (const role of ['leader', 'follower']) {
    await check(`a running ${role} repairs each kind of file`, [], (c) => whileRunning(c, role));
  }
  await check('a damaged index checkpoint is set aside', ['--max-txn-ops=1000'], inCheckpoint);
  await check('one command replaces a member with a damaged log', [], replaceMember);
  await check(
    'the corruption check reads the data',
    ['--corrupt-check-time=1s'],
    async (cluster) => {
      await found(cluster);
      await expectRepair(await inRole(cluster, 'follower'), 'table', async () => undefined);
    },
  );
  await check('a thread reports damage, and a killed repair resumes', [], inThread);
  await check('a damaged majority gets advice', [], majority);
  await check(
    'the only member finds damage by itself, and gets advice',
    ['--scrub-interval=1s'],
    alone,
  );
  await check('bulk work needs no permission to change priorities', [], withoutRenice);
}

function etcdctl(members: readonly TestMember[], ...args: string[]) {
  const endpoints = `--endpoints=${members.map(({ endpoint }) => endpoint)}`;
  return mustRun(join(ROOT, 'bin/etcdctl'), [endpoints, ...args]);
}

async function found(cluster: TestCluster, names = ['a', 'b', 'c']) {
  await cluster.found('ours', names);
  await cluster.anyClient().kv.put('cold', COLD);
  for (const member of cluster.members) await reopen(cluster, member);
}

async function fillLarge({ client }: TestMember) {
  for (let i = 0; i < 20; i++) await client.kv.put(`large${i}`, 'v'.repeat(1_400_000));
}

function diskOf({ client, endpoint }: TestMember) {
  return client.maintenance.diskStatus(endpoint, { timeoutMs: 2000 });
}

function keptFiles({ dataDir }: TestMember) {
  return readdirSync(dataDir, { recursive: true }).filter((name) =>
    /aside\/.*\/|broken/.test(name),
  );
}

async function expectRepair(member: TestMember, kind: string, find: () => Promise<unknown>) {
  const [sinceMs, kept] = [Date.now(), keptFiles(member)];
  flipBit(member.dataDir, ...(kind === 'checkpoint' ? CHECKPOINT : FILES[kind]));
  await find();
  await retried(`the repair of ${kind}`, async () => {
    const { damage, lastRepairMs } = await diskOf(member);
    if (damage !== '' || lastRepairMs < sinceMs) throw new Error(damage);
  });
  assert.notDeepEqual(keptFiles(member), kept, `the damaged ${kind} is not kept`);
  assert.deepEqual(await member.client.maintenance.scrub(member.endpoint), { findings: [] });
  assert.equal(String((await member.client.kv.get('cold')).kvs[0].value), COLD);
}

async function takeRole(cluster: TestCluster, member: TestMember, role: string) {
  await cluster.moveLeader(role === 'leader' ? member : cluster.member('c'));
}

async function whileRunning(cluster: TestCluster, role: string) {
  await found(cluster);
  const member = cluster.member('a');
  await underLoad(cluster, async () => {
    for (const kind of Object.keys(FILES)) {
      await takeRole(cluster, member, role);
      await retried('a write', () => member.client.kv.put('warm', 'WARM-VALUE'));
      await expectRepair(member, kind, async () => {
        const scrub = etcdctl([member], 'scrub');
        if (kind === 'table') await assert.rejects(scrub, /Found damage.*checksum mismatch/);
        else assert.match(await scrub, /^Repaired damage/, kind);
      });
    }
    await member.kill();
    await cluster.restart(member);
  });
}

async function atStart(cluster: TestCluster, role: string) {
  await found(cluster);
  const member = cluster.member('a');
  const { memberId } = (await member.status()).header;
  await underLoad(cluster, async () => {
    for (const kind of Object.keys(FILES).slice(0, 5)) {
      await takeRole(cluster, member, role);
      await member.kill();
      await expectRepair(member, kind, () => cluster.restart(member));
    }
  });
  assert.equal((await member.status()).header.memberId, memberId);
  await member.kill();
  flipBit(member.dataDir, ...FILES.table);
  await assert.rejects(cluster.restart(member), /5 repairs within a day/);
}

async function inCheckpoint(cluster: TestCluster) {
  await found(cluster);
  const members = [await inRole(cluster, 'leader'), await inRole(cluster, 'follower')];
  for (let batch = 0; batch < 101; batch++) {
    const success = Array.from({ length: 1000 }, (_, i) => putOp(`many/${batch}/${i}`, ''));
    await members[0].client.kv.txn({ success });
  }
  for (const { dataDir } of members) {
    await retried('a checkpoint', async () => {
      const names = readdirSync(dataDir, { recursive: true });
      if (!names.some((name) => CHECKPOINT[0].test(name))) throw new Error('not yet');
    });
  }
  await underLoad(cluster, async () => {
    for (const member of members) {
      assert.deepEqual(await member.client.maintenance.scrub(member.endpoint), { findings: [] });
      await expectRepair(member, 'checkpoint', async () =>
        assert.match(await etcdctl([member], 'scrub'), /^Repaired damage.*index\.image/),
      );
    }
  });
}

async function replaceMember(cluster: TestCluster) {
  await found(cluster);
  for (const role of ['leader', 'follower']) {
    const member = cluster.member((await inRole(cluster, role)).name);
    const others = cluster.members.filter((other) => other !== member);
    const { memberId } = (await member.status()).header;
    const replace = async (dataDir = member.dataDir) =>
      etcdctl(others, 'member', 'replace', member.name, `--data-dir=${dataDir}`);
    await underLoad(cluster, async () => {
      await member.client.kv.put('warm', 'WARM-VALUE');
      await assert.rejects(replace(), /is running/);
      await member.kill();
      flipBit(member.dataDir, ...FILES.raftLog);
      await assert.rejects(cluster.restart(member), /crc mismatch/);
      await cluster.leader();
      await assert.rejects(replace(others[0].dataDir), /belongs to member/);
      assert.equal(await replace(), await replace(), 'a second run changes something');
      await cluster.restart(member);
      await retried('the promotion', async () => {
        if (existsSync(join(member.dataDir, 'REPLACEMENT'))) throw new Error('not yet');
      });
    });
    const voters = (await cluster.list()).filter(
      ({ id, isLearner }) => !isLearner && id !== memberId,
    );
    assert.equal(voters.length, 3);
    assert.ok(existsSync(`${member.dataDir}/member.replaced-${memberId.toString(16)}/wal`));
    await cluster.anyClient().kv.delete('', { prefix: true });
  }
}

async function inThread(cluster: TestCluster) {
  await found(cluster);
  const member = await cluster.leader();
  await fillLarge(member);
  await expectRepair(member, 'table', async () => {
    await assert.rejects(etcdctl([member], 'snapshot', 'save', join(cluster.root, 'saved.db')));
    await member.whenLogged('repairing the store from a peer');
    await member.kill();
    await cluster.restart(member);
  });
  await cluster.compareHashes();
}

async function majority(cluster: TestCluster) {
  await found(cluster);
  const [a, b, c] = cluster.members;
  await cluster.moveLeader(a);
  const files = [a, b].map(({ dataDir }) => flipBit(dataDir, ...FILES.table));
  await Promise.all([a, b].map(({ client, endpoint }) => client.maintenance.scrub(endpoint)));
  for (const member of [a, b]) {
    await member.whenLogged('--disk-repair=any-peer');
    assert.match(await member.whenProbed('/readyz', 503), /damaged/);
  }
  await retried('the healthy member leads', async () => {
    if ((await cluster.leader()) !== c) throw new Error('not yet');
    await c.client.kv.put('k', 'v');
  });
  assert.deepEqual(files.filter(existsSync), files);
  a.addFlag('--disk-repair=any-peer');
  await reopen(cluster, a);
  for (const member of [a, b]) await member.whenProbed('/readyz', 200);
  await cluster.compareHashes();
}

async function alone(cluster: TestCluster) {
  await found(cluster, ['a']);
  const [member] = cluster.members;
  // Enough for an index checkpoint, and for a pass that takes a while.
  for (let first = 0; first < 101_000; first += 125) {
    await member.client.kv.txn({
      success: Array.from({ length: 125 }, (_, i) => putOp(`k${first + i}`, 'v'.repeat(100))),
    });
  }
  await retried(
    'a pass under way',
    async () => {
      const { part } = JSON.parse(readFileSync(`${member.dataDir}/member/rocks/SCRUB`, 'utf8'));
      if (part === '') throw new Error('none');
    },
    120_000,
  );
  await reopen(cluster, member);
  await member.whenLogged('resuming the scrub');
  // On a busy machine the checkpoint may still be being written.
  const damage = async () => flipBit(member.dataDir, /index\.image$/, 5000);
  await retried('an index checkpoint', damage, 120_000);
  await etcdctl([member], 'scrub');
  assert.match((await diskOf(member)).lastRepaired, /index\.image/);
  assert.match(
    await member.whenProbed('/metrics', 200),
    /^etcd_disk_last_scrub_timestamp_seconds 1/m,
  );
  await reopen(cluster, member);
  const file = flipBit(member.dataDir, ...FILES.table);
  await member.whenLogged('this is the only member');
  await reopen(cluster, member);
  assert.match(await member.whenProbed('/health', 503), /damaged/);
  assert.ok(existsSync(file));
  member.addFlag('--disk-repair=off');
  await reopen(cluster, member);
  assert.equal((await member.client.kv.get('k100000')).kvs.length, 1);
}

async function withoutRenice(cluster: TestCluster) {
  for (const name of ['errno', 'kill']) {
    const prefix = [compiled('forbid-renice'), name];
    const member = await cluster.create({ name, kind: 'ours', prefix });
    await cluster.foundWith([member]);
    await fillLarge(member);
    await etcdctl([member], 'snapshot', 'save', join(cluster.root, `${name}.db`));
  }
}
