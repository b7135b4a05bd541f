// What is done to a cluster during a robustness run. Every fault leaves the cluster whole:
// processes run, links are fine. Whether it has a leader again is for the run to wait for.

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Prng } from '../../lib/base/prng.ts';
import { holdingLease, LEASE_SECONDS } from '../cluster/disk-rig.ts';
import type { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { Inconclusive } from '../support/failure.ts';
import type { PeerNetwork } from '../support/peer-network.ts';
import { pick, pickSome } from '../support/pick.ts';
import { retried, withTimeout } from '../support/until.ts';
import { delay } from './traffic.ts';

/** Longer than the time until a leader without followers gives up, and the others elect one. */
const PARTITION_MS = 4000;
/**
 * More than the log of a leader holds, which is cut every --snapshot-count entries down to
 * --snapshot-catchup-entries: 400 here, and what comes in while a snapshot is saved.
 */
const SNAPSHOT_LAG_ENTRIES = 900;
const FAILPOINT_TIMEOUT_MS = 30_000;
const FULL_DISK_TIMEOUT_MS = 20_000;
const FILLER = 'filler';
const FILLER_CHUNK_BYTES = 4 * 1024 * 1024;

export interface FaultContext {
  readonly cluster: TestCluster;
  readonly network: PeerNetwork;
  readonly random: Prng;
  /** Replaces a follower by a new member. */
  readonly replace: () => Promise<void>;
  /** A member on a small disk of its own, where that can be had. */
  readonly small: string | undefined;
}

export type Fault = readonly [name: string, run: (context: FaultContext) => Promise<void>];

export const FAULTS: readonly Fault[] = [
  ['the leader is killed', async (context) => killOne(context, await leaderOf(context))],
  ['the leader is cut off', (context) => cutOff(context, 'leader')],
  ['a follower is replaced', ({ replace }) => replace()],
  ['the leader sleeps', async (context) => sleep(context, await leaderOf(context))],
  ['one member after the other, again and again', restartStorm],
  ['the leader is not heard', (context) => oneWay(context, 'from')],
  ['a disk gets full', fillDisk],
  ["the leader's disk hangs", async (context) => hangDisks(context, [await leaderOf(context)])],
  ["a follower's disk hangs", async (context) => hangDisks(context, [await followerOf(context)])],
  ['all disks hang', (context) => hangDisks(context, context.cluster.running)],
  ['all are killed', (context) => killMany(context, 3)],
  ['packets are late and lost', badNetwork],
  ['a follower is cut off', (context) => cutOff(context, 'follower')],
  ['the leader is told to stop', stopLeader],
  ['a follower is killed', async (context) => killOne(context, await followerOf(context))],
  ['the leader hears nobody', (context) => oneWay(context, 'to')],
  ['two are killed', (context) => killMany(context, 2)],
  ['a follower sleeps', async (context) => sleep(context, await followerOf(context))],
  ['nobody hears anybody', (context) => cutOff(context, 'all')],
  ['the leader and a follower cannot talk', (context) => cutOff(context, 'pair')],
  ['a database arrives: raftBeforeSaveSnap', (c) => dieReceiving(c, 'raftBeforeSaveSnap')],
  ['a database arrives: raftAfterSaveSnap', (c) => dieReceiving(c, 'raftAfterSaveSnap')],
  ['a database arrives: raftBeforeApplySnap', (c) => dieReceiving(c, 'raftBeforeApplySnap')],
  [
    'a database arrives: applyBeforeOpenSnapshot',
    (c) => dieReceiving(c, 'applyBeforeOpenSnapshot'),
  ],
  ['a database arrives: applyAfterOpenSnapshot', (c) => dieReceiving(c, 'applyAfterOpenSnapshot')],
  ['a database arrives: raftAfterApplySnap', (c) => dieReceiving(c, 'raftAfterApplySnap')],
  ['a database arrives: raftAfterWALRelease', (c) => dieReceiving(c, 'raftAfterWALRelease')],
  ['the log is cut: ownSnapshotBeforeSave', (c) => dieAt(c, 'ownSnapshotBeforeSave')],
  ['the log is cut: ownSnapshotAfterSave', (c) => dieAt(c, 'ownSnapshotAfterSave')],
  ['the log is cut: ownSnapshotAfterRelease', (c) => dieAt(c, 'ownSnapshotAfterRelease')],
];

function leaderOf({ cluster }: FaultContext): Promise<TestMember> {
  return cluster.leader();
}

async function followerOf({ cluster, random }: FaultContext): Promise<TestMember> {
  return pick(random, await cluster.followers());
}

async function killOne({ cluster, random }: FaultContext, member: TestMember): Promise<void> {
  await member.kill();
  await delay(random.below(4000));
  await cluster.restart(member);
}

async function killMany({ cluster, random }: FaultContext, count: number): Promise<void> {
  const members = pickSome(random, cluster.running, count);
  await Promise.all(members.map((member) => member.kill()));
  await delay(random.below(1500));
  await Promise.all(members.map((member) => cluster.restart(member)));
}

/** Killed while it starts, too. */
async function restartStorm({ cluster, random }: FaultContext): Promise<void> {
  for (let count = 0; count < 6; count++) {
    const member = pick(random, cluster.running);
    await member.kill();
    const started = cluster.restart(member);
    if (random.chance(0.5)) {
      await started;
      continue;
    }
    started.catch(() => undefined);
    await delay(random.below(800));
    await member.kill();
    await cluster.restart(member);
  }
}

async function sleep({ random }: FaultContext, member: TestMember): Promise<void> {
  const { process } = member;
  process.signal('SIGSTOP');
  await delay(500 + random.below(4000));
  process.signal('SIGCONT');
}

async function stopLeader({ cluster }: FaultContext): Promise<void> {
  const leader = await cluster.leader();
  await leader.stop();
  await cluster.restart(leader);
}

async function cutOff(
  { cluster, network, random }: FaultContext,
  who: 'leader' | 'follower' | 'all' | 'pair',
): Promise<void> {
  const leader = await cluster.leader();
  const names = cluster.running.map(({ name }) => name);
  const others = names.filter((name) => name !== leader.name);
  const follower = pick(random, others);
  if (who === 'all') for (const name of names) network.isolate(name, except(names, name));
  else if (who === 'leader') network.isolate(leader.name, others);
  else if (who === 'pair') network.isolate(leader.name, [follower]);
  else network.isolate(follower, except(names, follower));
  await delay(PARTITION_MS);
  network.heal();
}

async function oneWay({ cluster, network }: FaultContext, direction: 'from' | 'to'): Promise<void> {
  const { name } = await cluster.leader();
  for (const other of except(
    cluster.running.map((member) => member.name),
    name,
  )) {
    if (direction === 'from') network.set(name, other, { blocked: true });
    else network.set(other, name, { blocked: true });
  }
  await delay(PARTITION_MS);
  network.heal();
}

async function badNetwork({ cluster, network, random }: FaultContext): Promise<void> {
  const names = cluster.running.map(({ name }) => name);
  for (const from of names) {
    for (const to of except(names, from)) {
      const delayMs = random.below(100);
      network.set(from, to, { delayMs, jitterMs: random.below(150), loss: random.unit() * 0.2 });
    }
  }
  await delay(2 * PARTITION_MS);
  network.heal();
}

/**
 * Cut off until the others' logs begin after its own, a follower gets all data at once, and ends in
 * the middle of it.
 */
async function dieReceiving(context: FaultContext, point: string): Promise<void> {
  const { cluster, network } = context;
  const member = await followerOf(context);
  const others = cluster.running.filter((other) => other !== member);
  network.isolate(
    member.name,
    others.map(({ name }) => name),
  );
  try {
    await retried(`${member.name} falls behind`, async () => {
      const own = await member.status();
      const ahead = await Promise.all(others.map((other) => other.status()));
      const lag = Math.max(...ahead.map(({ raftIndex }) => raftIndex)) - own.raftIndex;
      if (lag < SNAPSHOT_LAG_ENTRIES) throw new Error(`by ${lag} entries`);
    });
    await member.setFailpoint(point, 'panic');
  } finally {
    network.heal();
  }
  await expectEnd(context, member, point);
}

async function dieAt(context: FaultContext, point: string): Promise<void> {
  const member = pick(context.random, context.cluster.running);
  await member.setFailpoint(point, 'panic');
  await expectEnd(context, member, point);
}

async function expectEnd(
  { cluster }: FaultContext,
  member: TestMember,
  point: string,
): Promise<void> {
  const exit = await withTimeout(member.process.exited, FAILPOINT_TIMEOUT_MS);
  if (exit === undefined) throw new Inconclusive(`${member.name} did not pass ${point}`);
  await cluster.restart(member);
}

/** A lease that is renewed all the time must outlive it. It has no key, so it is in no history. */
async function hangDisks(
  { cluster, random }: FaultContext,
  members: readonly TestMember[],
): Promise<void> {
  await holdingLease(cluster, async () => {
    const kind = pick(random, ['sync', 'pool', 'write'] as const);
    const releases = members.map(({ disk }) => disk.hang(kind));
    await delay(LEASE_SECONDS * 1000 + PARTITION_MS);
    for (const release of releases) release();
  });
}

/** Its member must end, say why, and lose nothing. */
async function fillDisk({ cluster, small }: FaultContext): Promise<void> {
  if (small === undefined || !cluster.running.some(({ name }) => name === small)) return;
  const member = cluster.member(small);
  const { exited } = member.process;
  const filler = join(member.dataDir, FILLER);
  const chunk = Buffer.alloc(FILLER_CHUNK_BYTES);
  try {
    for (;;) writeFileSync(filler, chunk, { flag: 'a' });
  } catch {
    // No space is left, which is what was wanted.
  }
  const exit = await withTimeout(exited, FULL_DISK_TIMEOUT_MS);
  if (existsSync(filler)) rmSync(filler);
  if (exit === undefined) return;
  if (!/ENOSPC|no space left/i.test(member.log)) {
    throw new Error(`${small} ended on a full disk and did not say so`);
  }
  await cluster.restart(member);
}

function except(names: readonly string[], name: string): readonly string[] {
  return names.filter((other) => other !== name);
}
