// Bulk work on a store that is large enough for threads and streamed snapshots, under writes and
// beside Debian's etcd, whose HashKV is the reference.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { putOp } from '../../client/index.ts';
import { Prng } from '../../lib/base/prng.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { ROOT } from '../support/paths.ts';
import { debianEtcd } from '../support/releases.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { retried } from '../support/until.ts';

const FLAGS = ['--snapshot-catchup-entries=10'];
const KEYS = 12_000;
/** A compaction may have to wait for a whole defragmentation. */
const PHYSICAL = { physical: true, timeoutMs: 120_000 };

export async function runBulk(tally: Tally): Promise<void> {
  await tally.run('snapshots, compactions and defragmentations agree with etcd', () =>
    TestCluster.run({}, besideEtcd),
  );
  await tally.run('a member that dies before it installs a streamed snapshot recovers', () =>
    TestCluster.run({}, dieInstalling),
  );
}

async function write({ client }: TestMember, keys: number[]) {
  const success = [...new Set(keys)].map((key) =>
    putOp(`k${key}`, `${key}`.padEnd(key % 3000, '.')),
  );
  await client.kv.txn({ success });
}

async function fill(member: TestMember) {
  for (let first = 0; first < KEYS; first += 100) {
    await write(
      member,
      Array.from({ length: 100 }, (_, i) => first + i),
    );
  }
}

async function churn(member: TestMember, random: Prng) {
  for (let round = 0; round < 60; round++) {
    await write(
      member,
      Array.from({ length: 40 }, () => random.below(KEYS)),
    );
    await member.client.kv.delete(`k${random.below(KEYS)}`);
  }
}

async function besideEtcd(cluster: TestCluster): Promise<string> {
  const random = new Prng(1);
  const first = await cluster.create({
    name: 'a',
    kind: 'ours',
    args: [...FLAGS, '--cluster-version-max=3.5'],
  });
  await cluster.foundWith([first]);
  await fill(first);
  const { id: lease } = await first.client.leases.grant(3600);
  for (const key of ['leased', 'freed', 'deleted']) await first.client.kv.put(key, '', { lease });
  await first.client.kv.put('freed', '');
  await first.client.kv.delete('deleted');
  await first.client.kv.compact((await first.status()).header.revision, PHYSICAL);
  for (const kind of ['etcd', 'ours'] as const) {
    const joiner = await cluster.create({ name: kind, kind });
    const [id] = await Promise.all([cluster.join(joiner, true), churn(first, random)]);
    await cluster.promote(id);
    assert.match(joiner.log, /received and saved database snapshot/);
  }
  // Each member deletes the keys that it found on the lease in its snapshot.
  await first.client.leases.revoke(lease);
  for (let round = 0; round < 3; round++) {
    const { revision } = (await first.status()).header;
    await Promise.all([
      churn(first, random),
      first.client.kv.compact(revision - round, PHYSICAL),
      first.hashKv(0),
      first.client.maintenance.defragment(cluster.members[round].endpoint),
    ]);
    await cluster.compareHashes();
  }
  const file = join(cluster.root, 'saved.db');
  await mustRun(join(ROOT, 'bin/etcdctl'), [
    `--endpoints=${first.endpoint}`,
    'snapshot',
    'save',
    file,
  ]);
  const etcdutl = `${await debianEtcd()}utl`;
  await mustRun(etcdutl, ['snapshot', 'status', file]);
  await mustRun(etcdutl, ['snapshot', 'restore', file, `--data-dir=${file}.etcd`]);
  assert.doesNotMatch(first.log, /on the event loop/);
  await first.kill();
  await cluster.restart(first);
  return `revision ${await cluster.compareHashes()}`;
}

async function dieInstalling(cluster: TestCluster): Promise<string> {
  const first = await cluster.create({ name: 'a', kind: 'ours', args: FLAGS });
  await cluster.foundWith([first]);
  await fill(first);
  const prefix = ['env', 'GOFAIL_FAILPOINTS=applyBeforeOpenSnapshot=panic'];
  const joiner = await cluster.create({ name: 'b', kind: 'ours', prefix, hasFailpoints: true });
  await assert.rejects(cluster.join(joiner, true));
  const swapBack = mustRun(join(ROOT, 'bin/etcdutl'), [
    'swap-back',
    `--data-dir=${joiner.dataDir}`,
  ]);
  await assert.rejects(swapBack, /received a snapshot and not installed it/);
  await cluster.restart(joiner);
  assert.match(joiner.log, /Recovering from snapshot backend/);
  const { id } = await retried('the learner is listed', async () =>
    (await cluster.list()).find((one) => one.isLearner),
  );
  await cluster.promote(id);
  return `revision ${await cluster.compareHashes()}`;
}
