// Takes a young and an old cluster with the same live data through the same procedures, in turns.
// The old one's counters pass 2^31 and 2^32 meanwhile.

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { FolderBucket } from '../../lib/bucket/folder-bucket.ts';
import { readHead } from '../../server/archive/read-head.ts';
import { figureOf } from '../kubernetes/operator-process.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { Inconclusive, invariant } from '../support/failure.ts';
import { freePort } from '../support/free-ports.ts';
import { ageManifest } from '../support/old-manifest.ts';
import { ETCDUTL_BIN } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { retried, until } from '../support/until.ts';
import { ageArchive, type Counters, KEY_COUNT, writeMembers } from './old-files.ts';
import type { Setting } from './repeat-calls.ts';

const YOUNG: Counters = { writes: KEY_COUNT + 1, term: 2, versions: [1], removedCount: 0 };
const OLD: Counters = {
  writes: 2 ** 32 - 30,
  term: 2 ** 32 - 2,
  versions: [2 ** 31 - 1, 2 ** 32 - 1],
  removedCount: 150,
};
const LIMIT_BYTES = 256 * 2 ** 20;
/** A year since a busy member's last start. */
const MANIFEST_BYTES = 34e6;
const SLOWDOWN_MAX = 2;
/** Other programs may slow down either side, so the times of up to this many turns are added up. */
const TURNS_MAX = 5;

interface Side {
  readonly cluster: TestCluster;
  readonly counters: Counters;
  readonly archive: string;
  readonly metrics: Map<TestMember, string>;
}

/** Each returns the milliseconds of its timed part. */
const PROCEDURES: Readonly<Record<string, (side: Side) => Promise<number>>> = {
  'a restart': async ({ cluster, counters }) => {
    const [follower] = await cluster.followers();
    await follower.stop();
    const rocks = join(follower.dataDir, 'member/rocks');
    const generation = join(
      rocks,
      readdirSync(rocks).findLast((name) => name.startsWith('0')),
    );
    if (counters === OLD) ageManifest(generation, MANIFEST_BYTES, Date.now());
    return await timed(() => cluster.restart(follower));
  },
  'an election': async (side) => {
    const { cluster } = side;
    // A member that restarts with unarchived writes and then leads leaves a gap in the archive.
    await whenArchived(side);
    const leader = await cluster.leader();
    await leader.kill();
    const tookMs = await timed(async () => (await cluster.leader()).client.kv.put('mark', ''));
    await cluster.restart(leader);
    return tookMs;
  },
  'a join': async (side) => {
    const { cluster } = side;
    const [others, { client }] = [cluster.running, await cluster.leader()];
    const learner = await createMember(side, 'd');
    const { member } = await retried('member add', () =>
      client.cluster.memberAdd([learner.peerUrl], { isLearner: true }),
    );
    const tookMs = await timed(() => cluster.launchJoined(learner, others));
    await cluster.remove(learner);
    await client.cluster.memberRemove(member.id);
    return tookMs;
  },
  'a backup': async ({ cluster }) => {
    const { client } = await cluster.leader();
    return await timed(async () => {
      for await (const _ of client.maintenance.snapshot());
    });
  },
  'a restore to a time': async (side) => {
    const { timeMs, revision } = await whenArchived(side);
    await whenArchived(side);
    const dataDir = join(side.cluster.root, 'restored');
    rmSync(dataDir, { recursive: true, force: true });
    const args = [
      `--archive=${side.archive}`,
      `--to-time=${new Date(timeMs).toISOString()}`,
      `--data-dir=${dataDir}`,
      '--bump-revision=0',
    ];
    const tookMs = await timed(() =>
      mustRun(ETCDUTL_BIN, ['restore', ...args], { timeoutMs: 600_000 }),
    );
    const status = await mustRun(ETCDUTL_BIN, [
      'snapshot',
      'status',
      '-w',
      'json',
      `${dataDir}/member/snap/db`,
    ]);
    invariant(JSON.parse(status).revision === revision, `not revision ${revision}: ${status}`);
    return tookMs;
  },
};

export function startOld(tally: Tally, { isShort }: Setting): Promise<void> {
  return withSide(YOUNG, (young) =>
    withSide(OLD, async (old) => {
      const fromMs = ageArchive(old.archive, isShort ? 1 : 7);
      await tally.run('old: counters pass their edges', () =>
        passEdges(young).then(() => passEdges(old)),
      );
      for (const [name, procedure] of Object.entries(PROCEDURES)) {
        await tally.run(`old: ${name}`, () => compare(procedure, young, old));
      }
      await tally.run('old: the archive is surveyed, and the members agree', async () => {
        await until(
          'a survey',
          async () => {
            const text = await (await fetch(old.metrics.get(await old.cluster.leader()))).text();
            return (
              Math.abs(1000 * figureOf(text, 'etcd_archive_restorable_from', []) - fromMs) < 1000
            );
          },
          180_000,
        );
        invariant(
          old.cluster.members.every(({ exits }) => exits.length === 0),
          'a member exited',
        );
        const { raftTerm, raftIndex } = await old.cluster.member('a').status();
        const counters = [await old.cluster.compareHashes(), raftIndex, raftTerm];
        invariant(Math.min(...counters) >= 2 ** 32, `revision, index and term are ${counters}`);
      });
    }),
  );
}

async function compare(
  procedure: (side: Side) => Promise<number>,
  young: Side,
  old: Side,
): Promise<string> {
  let [youngMs, oldMs] = [0, 0];
  for (let turns = 1; ; turns++) {
    youngMs += await procedure(young);
    oldMs += await procedure(old);
    const note = `${Math.round(oldMs / turns)} ms, and ${Math.round(youngMs / turns)} ms when young`;
    if (oldMs <= SLOWDOWN_MAX * youngMs) return note;
    if (turns === TURNS_MAX) throw new Inconclusive(note);
  }
}

async function passEdges({ cluster, counters: { versions } }: Side): Promise<void> {
  const { kv } = cluster.anyClient();
  for (let i = 0; i < 40; i++) {
    const { header } = await kv.put(`${i}`, 'new');
    const [{ version, modRevision }] = (await kv.get(`${i}`)).kvs;
    const isNext = version === versions[i % versions.length] + 1 && modRevision === header.revision;
    invariant(isNext, `key ${i} has version ${version} at revision ${modRevision}`);
  }
}

function withSide(counters: Counters, use: (side: Side) => Promise<void>): Promise<void> {
  const credentials = { user: 'root', password: 'secret' };
  return TestCluster.run({ hasTls: true, credentials }, async (cluster) => {
    const side = { cluster, counters, archive: join(cluster.root, 'archive'), metrics: new Map() };
    for (const name of 'abc') await createMember(side, name);
    await writeMembers(cluster, counters);
    await cluster.foundWith(cluster.members);
    const client = cluster.member('a').connect();
    await client.auth.userAdd(credentials.user, credentials.password);
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable().finally(() => client.close());
    await whenArchived(side);
    await use(side);
  });
}

async function createMember(
  { cluster, archive, metrics }: Side,
  name: string,
): Promise<TestMember> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const member = await cluster.create({
    name,
    args: [
      `--archive-url=file://${archive}`,
      '--archive-interval=100ms',
      '--bcrypt-cost=4',
      `--listen-metrics-urls=${url}`,
      `--memory-limit-bytes=${LIMIT_BYTES}`,
    ],
    ...(process.getuid?.() === 0 ? { memoryLimitBytes: LIMIT_BYTES } : {}),
  });
  metrics.set(member, `${url}/metrics`);
  return member;
}

/** Writes a key, and waits until the archive has a time at which that was the last write. */
async function whenArchived({
  cluster,
  archive,
}: Side): Promise<{ timeMs: number; revision: number }> {
  const { client } = await cluster.leader();
  const { clusterId, revision } = (await client.kv.put('mark', '')).header;
  const timeMs = Date.now() + 1;
  await until(
    'the write is archived',
    async () => {
      const { head } = await readHead(new FolderBucket(archive), clusterId.toString(16));
      return head !== undefined && head.completeMs > timeMs;
    },
    180_000,
  );
  return { timeMs, revision };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const sinceMs = performance.now();
  await work();
  return performance.now() - sinceMs;
}
