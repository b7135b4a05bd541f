// The survivor of a lost quorum, ours and Debian's etcd, goes on with a raised revision: it keeps
// what it had, issues no revision of the lost side again, and members that join get the same data.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { TestCluster } from '../support/cluster.ts';
import type { Kind, TestMember } from '../support/cluster-member.ts';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { retried, until } from '../support/until.ts';

const BUMP = 1_000_000_000;
/** The survivor has to lead until a write has reached it, also on a busy machine. */
const ARGS = ['--election-timeout=3000'];

export async function runRecovery(tally: Tally): Promise<void> {
  for (const kind of ['ours', 'etcd'] as const) {
    await tally.run(`${kind}: a survivor goes on with a raised revision`, () =>
      TestCluster.run({ args: ARGS }, (cluster) => recover(cluster, kind)),
    );
  }
}

async function recover(cluster: TestCluster, kind: Kind): Promise<string> {
  await cluster.found(kind, ['a', 'b', 'c']);
  const survivor = await cluster.leader();
  const { kv } = survivor.client;
  await kv.put('kept', 'old');
  const before = (await survivor.status()).header;
  for (const member of await cluster.followers()) await cluster.remove(member);
  // In its log, and not known to be committed.
  const last = assert.rejects(kv.put('last', 'unsure'));
  await until('the write is in the log', () => hasLogged(survivor, 'unsure'));
  await survivor.kill();
  await last;
  await raise(cluster, survivor);
  const { header, kvs } = await retried('a read', () => kv.get('', { prefix: true }));
  assert.deepEqual(
    kvs.map(({ key, modRevision }) => `${Buffer.from(key)}@${modRevision}`),
    ['kept@2', 'last@3'],
  );
  assert.deepEqual(
    [header?.revision, header?.clusterId, header?.memberId],
    [BUMP + 3, before?.clusterId, before?.memberId],
  );
  await assert.rejects(kv.get('kept', { revision: 3 }), { code: 'compacted' });
  // Again without a write in between, and without a log.
  await survivor.stop();
  rmSync(join(survivor.dataDir, 'member/wal'), { recursive: true });
  await raise(cluster, survivor);
  const { revision = 0 } = (await retried('a write', () => kv.put('new', 'x'))).header ?? {};
  assert.equal(revision, 2 * BUMP + 4);
  const joiner = await cluster.create({ name: 'd', kind });
  await cluster.promote(await cluster.join(joiner, true));
  await retried('equal data', async () => {
    const [own, other] = [await survivor.hashKv(revision), await joiner.hashKv(revision)];
    assert.equal(other.hash, own.hash);
  });
  return `revision ${revision}`;
}

function hasLogged({ dataDir }: TestMember, text: string): boolean {
  const wal = join(dataDir, 'member/wal');
  const names = readdirSync(wal).filter((name) => name.endsWith('.wal'));
  return names.some((name) => readFileSync(join(wal, name)).includes(text));
}

/** As the operator's Pod does it. */
async function raise(cluster: TestCluster, member: TestMember): Promise<void> {
  const volume = join(cluster.root, 'volume');
  rmSync(volume, { recursive: true, force: true });
  mkdirSync(volume);
  symlinkSync(member.dataDir, join(volume, 'data'));
  await mustRun(join(ROOT, 'bin/etcd-ts-backup'), [
    'raise-revision',
    `--directory=${volume}`,
    `--member=${member.name}`,
    `--peer-url=${member.peerUrl}`,
    `--bump-revision=${BUMP}`,
    `--scratch=${cluster.root}`,
  ]);
  member.addFlag('--force-new-cluster');
  await cluster.restart(member);
}
