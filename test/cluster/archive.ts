// The proof that an archive restores every moment: members are killed, stopped and all started
// again under a load of writes, transactions, leases, deletions and compactions; at quiet moments
// in between the HashKV is noted. Afterwards etcdutl restores each of them, by time and by
// revision.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { putOp } from '../../client/op.ts';
import { TestCluster } from '../support/cluster.ts';
import { expect, invariant } from '../support/failure.ts';
import { ETCDUTL_BIN } from '../support/paths.ts';
import { mustRun, run } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { delay, retried } from '../support/until.ts';

/** Longer than a heartbeat: a new leader dates what it got from the old one by its own clock. */
const QUIET_MS = 300;
const RESTORE_TIMEOUT_MS = 120_000;
const WRITES_AT_ONCE = 20;
const KEYS = 40;
const WRITES_BETWEEN = 600;

/** What a member said while nothing was written. */
interface Moment {
  readonly time: string;
  readonly revision: number;
  readonly text: string;
}

export async function runArchive(tally: Tally): Promise<void> {
  await tally.runBeside('an archive restores every moment, whoever was killed', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'etcd-archive-'));
    const args = [`--archive-url=${pathToFileURL(directory).href}`, '--archive-interval=500ms'];
    const note = await TestCluster.run({ args: [...args, '--snapshot-count=500'] }, (cluster) =>
      restoreMoments(cluster, directory),
    );
    rmSync(directory, { recursive: true });
    return note;
  });
}

async function restoreMoments(cluster: TestCluster, archive: string): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c']);
  await retried('a base', () => restore(cluster, archive, ['--to-revision=1'], 'first'));
  const moments: Moment[] = [];
  for (const what of ['leader', 'follower', 'all', 'nothing'] as const) {
    const load = write(cluster);
    if (what !== 'nothing') await disturb(cluster, what);
    await load;
    moments.push(await observe(cluster));
  }
  const { leases } = await cluster.anyClient().leases.list();
  // Whatever is written last must reach the archive in its own time.
  const last = moments.at(-1);
  await retried('the last moment', () => restore(cluster, archive, at(last), 'last'));
  for (const [i, moment] of moments.entries()) {
    // One by its revision, the others by their time.
    const target = i === 1 ? [`--to-revision=${moment.revision}`] : at(moment);
    const restored = await restore(cluster, archive, target, `moment-${i}`);
    invariant(restored === moment.text, `${target}: ${restored}, not ${moment.text}`);
  }
  await expectRefusals(cluster, archive);
  await expectRestored(cluster, archive, leases.length);
  return `${moments.length} moments up to revision ${last?.revision}`;
}

function at(moment: Moment | undefined): readonly string[] {
  return [`--to-time=${moment?.time}`];
}

async function disturb(cluster: TestCluster, what: 'leader' | 'follower' | 'all'): Promise<void> {
  const leader = await cluster.leader();
  const others = cluster.running.filter((member) => member !== leader);
  const killed = what === 'all' ? cluster.running : what === 'leader' ? [leader] : others.slice(1);
  await delay(QUIET_MS);
  await Promise.all(killed.map((member) => member.kill()));
  await Promise.all(killed.map((member) => cluster.restart(member)));
  await cluster.leader();
}

/** Every kind of write, some at a time. */
async function write(cluster: TestCluster): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < WRITES_BETWEEN) {
      const number = next++;
      await retried('a write', () => writeOne(cluster, number));
    }
  };
  await Promise.all(Array.from({ length: WRITES_AT_ONCE }, writer));
}

async function writeOne(cluster: TestCluster, number: number): Promise<void> {
  const { kv, leases } = cluster.anyClient();
  const key = `key/${number % KEYS}`;
  if (number % 50 === 49) {
    const { header } = await kv.get(key);
    await kv.compact(Math.max(2, (header?.revision ?? 0) - 100)).catch(() => undefined);
  } else if (number % 20 === 19) {
    const { id } = await leases.grant(600);
    await kv.put(`leased/${number}`, 'x', { lease: id });
    if (number % 40 === 39) await leases.revoke(id);
  } else if (number % 10 === 9) await kv.delete(key);
  else if (number % 10 === 8) {
    await kv.txn({ success: [putOp(key, 'both'), putOp(`${key}/b`, `${number}`)] });
  } else await kv.put(key, `value ${number}`);
}

async function observe(cluster: TestCluster): Promise<Moment> {
  await delay(QUIET_MS);
  // A revision is reached before what came after its write, such as a compaction.
  const { header } = await cluster.anyClient().kv.put('observed', 'x');
  const revision = header?.revision ?? 0;
  const leader = await cluster.leader();
  const { hash, compactRevision } = await leader.hashKv(revision);
  const time = new Date().toISOString();
  await delay(QUIET_MS);
  return { time, revision, text: `${hash} at ${revision}, compacted at ${compactRevision}` };
}

/** Resolves with what the restored data say. */
async function restore(
  cluster: TestCluster,
  archive: string,
  target: readonly string[],
  name: string,
): Promise<string> {
  const dataDir = join(cluster.root, name);
  rmSync(dataDir, { recursive: true, force: true });
  const options = { timeoutMs: RESTORE_TIMEOUT_MS };
  const flags = [`--archive=${archive}`, `--data-dir=${dataDir}`, '--bump-revision=0', ...target];
  await mustRun(ETCDUTL_BIN, ['restore', ...flags], options);
  const told = await mustRun(ETCDUTL_BIN, ['hashkv', dataDir, '--write-out=json'], options);
  const { hash, hashRevision, compactRevision } = JSON.parse(told);
  return `${hash} at ${hashRevision}, compacted at ${compactRevision}`;
}

async function expectRefusals(cluster: TestCluster, archive: string): Promise<void> {
  const dataDir = join(cluster.root, 'refused');
  for (const [target, reason] of [
    ['--to-time=2001-01-01T00:00:00Z', 'the archive begins at'],
    ['--to-time=2101-01-01T00:00:00Z', 'the archive ends at'],
    ['--to-revision=1000000000', 'can restore up to revision'],
  ] as const) {
    const flags = [`--archive=${archive}`, `--data-dir=${dataDir}`, target];
    const { code, stderr } = await run(ETCDUTL_BIN, ['restore', ...flags], {
      timeoutMs: RESTORE_TIMEOUT_MS,
    });
    expect(code === 1 && stderr.includes(reason), `${target}: ${code} ${stderr}`);
  }
}

/** A member starts from it, with the leases. */
async function expectRestored(
  cluster: TestCluster,
  archive: string,
  leaseCount: number,
): Promise<void> {
  const member = await cluster.create({ name: 'restored', kind: 'ours' });
  const flags = [
    `--name=${member.name}`,
    `--initial-cluster=${member.name}=${member.peerUrl}`,
    `--initial-advertise-peer-urls=${member.peerUrl}`,
  ];
  await restore(cluster, archive, flags, member.name);
  // Beside the archive of the old cluster it begins one of its own.
  await (await member.launch(`${member.name}=${member.peerUrl}`, 'new')).ready();
  const { leases } = await member.client.leases.list();
  invariant(leases.length === leaseCount, `${leases.length} leases of ${leaseCount}`);
}
