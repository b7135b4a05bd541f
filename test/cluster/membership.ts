// Changes of the membership: adding voters and learners, promoting, moving, updating,
// removing, and the text of every refusal. The texts are etcd's, so the same steps run against etcd
// too where its release has the same rules.

import { isEtcdError } from '../../lib/base/errors.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { PEER_URLS_MAX } from '../../server/member/components/cluster-changes.ts';
import { lastLines } from '../support/attempt.ts';
import { HEALTH_INTERVAL_MS, HEALTH_WAIT_MS, TestCluster } from '../support/cluster.ts';
import type { Kind, TestMember } from '../support/cluster-member.ts';
import { expect, inTime, invariant } from '../support/failure.ts';
import type { Tally } from '../support/tally.ts';
import { delay, retried, withTimeout } from '../support/until.ts';
import { SteadyLoad } from './steady-load.ts';

const END_TIMEOUT_MS = 20_000;
const UNKNOWN_ID = 0x1234n;
const UNUSED_URL = 'http://127.0.0.1:1';

export async function runGrowth(tally: Tally): Promise<void> {
  await tally.run('grow from one to five and shrink to one, under load', () =>
    TestCluster.run({}, growAndShrink),
  );
}

export async function runMembership(tally: Tally): Promise<void> {
  for (const kind of ['ours', 'etcd'] as const) {
    await tally.runBeside(`refusals of ${kind}`, () =>
      TestCluster.run({}, (cluster) => refusals(cluster, kind)),
    );
  }
  await tally.runBeside('a member on new addresses is found again', () =>
    TestCluster.run({}, changeAddress),
  );
  await tally.runBeside('a removed member stops and cannot come back', () =>
    TestCluster.run({}, removedStops),
  );
  await tally.runBeside('a removed member answers its removal, and fails waiting calls', () =>
    TestCluster.run({}, removedLetsGo),
  );
  await tally.runBeside('a member with a slow disk answers its removal', () =>
    TestCluster.run({}, slowAnswersRemoval),
  );
  await tally.runBeside('a member is added with the URL of a removed one that still runs', () =>
    TestCluster.run({}, reuseUrl),
  );
  await tally.runBeside('an empty disk under a known name is refused', () =>
    TestCluster.run({}, emptyDisk),
  );
}

/** The call must fail with exactly this text. */
async function refused(text: string, call: () => Promise<unknown>): Promise<void> {
  let told = 'nothing was refused';
  try {
    await call();
  } catch (error) {
    told = messageOf(error);
    if (!isEtcdError(error)) told = `${told} (no known error)`;
  }
  expect(told === `etcdserver: ${text}`, `expected "etcdserver: ${text}", got "${told}"`);
}

async function refusals(cluster: TestCluster, kind: Kind): Promise<string> {
  const alone = await cluster.create({ name: 'alone', kind });
  await cluster.foundWith([alone]);
  const { cluster: members, maintenance, kv } = alone.client;
  const aloneId = await idOf(alone);
  await refused('given member URLs are invalid', () => members.memberAdd(['no-url']));
  if (kind === 'ours') {
    const many = Array.from({ length: PEER_URLS_MAX + 1 }, (_, i) => `http://127.0.0.1:${i + 1}`);
    await refused('given member URLs are invalid', () => members.memberAdd(many));
    await refused('given member URLs are invalid', () => members.memberUpdate(aloneId, many));
  }
  await refused('Peer URLs already exists', () => members.memberAdd([alone.peerUrl]));
  await refused('member not found', () => members.memberRemove(UNKNOWN_ID));
  await refused('member not found', () => members.memberUpdate(UNKNOWN_ID, [UNUSED_URL]));
  await refused('member not found', () => members.memberPromote(UNKNOWN_ID));
  await refused('re-configuration failed due to not enough started members', () =>
    members.memberRemove(aloneId),
  );
  await refused('can only promote a learner member', () => members.memberPromote(aloneId));
  await refused('bad leader transferee', () => maintenance.moveLeader(UNKNOWN_ID));
  const learner = await cluster.create({ name: 'learner', kind });
  const added = await members.memberAdd([learner.peerUrl], { isLearner: true });
  const learnerId = added.member?.id ?? 0n;
  await refused('too many learner members in cluster', () =>
    members.memberAdd([UNUSED_URL], { isLearner: true }),
  );
  // The same address alone gives the same id within a second, which is another refusal.
  await refused('Peer URLs already exists', () => members.memberAdd([learner.peerUrl, UNUSED_URL]));
  await refused('can only promote a learner member which is in sync with leader', () =>
    members.memberPromote(learnerId),
  );
  await refused('bad leader transferee', () => maintenance.moveLeader(learnerId));
  await cluster.launchJoined(learner, [alone]);
  await kv.put('a', '1');
  await refused('rpc not supported for learner', () => learner.client.kv.put('a', '2'));
  await refused('rpc not supported for learner', () => learner.client.kv.get('a'));
  await retried('a serializable read', async () => {
    const { kvs } = await learner.client.kv.get('a', { serializable: true });
    expect(kvs.length === 1, 'the learner has nothing yet');
  });
  await refused('rpc not supported for learner', () => learner.client.cluster.memberList());
  await cluster.promote(learnerId);
  await refused('can only promote a learner member', () => members.memberPromote(learnerId));
  await refused('not leader', async () => {
    const [follower] = await cluster.followers();
    await follower?.client.maintenance.moveLeader(aloneId);
  });
  await refused('Peer URLs already exists', () => members.memberUpdate(learnerId, [alone.peerUrl]));
  await delay(HEALTH_WAIT_MS);
  await refusalsOfThree(cluster, kind);
  return '18 texts';
}

async function refusalsOfThree(cluster: TestCluster, kind: Kind): Promise<void> {
  const third = await cluster.create({ name: 'third', kind });
  await cluster.join(third, false);
  await retried('a leader', () => cluster.leader());
  await refusalOfNewConnection(cluster);
  await delay(HEALTH_WAIT_MS);
  const [leader, down, up] = await cluster.leaderFirst();
  if (down === undefined || up === undefined) throw new Error('no followers');
  const [upId, downId] = [await idOf(up), await idOf(down)];
  await down.kill();
  // Asked a moment too early, the leader would remove the member and have nobody left to agree
  // with.
  await retried('the loss is noticed', () => expectActive(leader, downId, false));
  await refused('unhealthy cluster', () => leader.client.cluster.memberRemove(upId));
}

/**
 * A member is connected, but not for long enough. A request that comes too late for that proves
 * nothing, so it is undone and the member restarted again.
 */
async function refusalOfNewConnection(cluster: TestCluster): Promise<void> {
  for (let isLate = true; isLate;) {
    const [leader, follower] = await cluster.leaderFirst();
    const members = leader.client.cluster;
    const id = await idOf(follower);
    await follower.kill();
    await retried('the loss is noticed', () => expectActive(leader, id, false));
    let awayMs = performance.now();
    const restarted = cluster.restart(follower);
    await retried('the return is noticed', async () => {
      const askedMs = performance.now();
      await expectActive(leader, id, true).catch((error: unknown) => {
        awayMs = askedMs;
        throw error;
      });
    });
    const adding = members.memberAdd([UNUSED_URL]);
    const added = await adding.catch(() => undefined);
    isLate = added !== undefined && performance.now() - awayMs >= HEALTH_INTERVAL_MS;
    await restarted;
    if (isLate) await removeThrough(leader, added.member.id);
    else await refused('unhealthy cluster', () => adding);
  }
}

/** Throws unless `member` has connections to the peer, or none, as `isActive` says. */
async function expectActive(member: TestMember, peerId: bigint, isActive: boolean): Promise<void> {
  const metrics = await (await fetch(`http://${member.endpoint}/metrics`)).text();
  const remote = peerId.toString(16);
  const line = metrics
    .split('\n')
    .find((each) => each.startsWith('etcd_network_active_peers{') && each.includes(remote));
  expect(line?.endsWith(isActive ? ' 1' : ' 0') === true, `active peers: ${line}`);
}

async function growAndShrink(cluster: TestCluster): Promise<string> {
  const first = await cluster.create({ name: 'm1', kind: 'ours' });
  await cluster.foundWith([first]);
  const load = await SteadyLoad.start({
    endpoints: cluster.endpoints,
    putsPerSecond: 200,
    watcherCount: 3,
  });
  try {
    for (const number of [2, 3, 4, 5]) {
      const member = await cluster.create({ name: `m${number}`, kind: 'ours' });
      const isLearner = number % 2 === 0;
      const id = await cluster.join(member, isLearner);
      if (isLearner) await cluster.promote(id);
      load.setEndpoints(cluster.endpoints);
      await cluster.compareHashes();
    }
    await delay(HEALTH_WAIT_MS);
    for (const name of ['m1', 'm3', 'm5', 'm2']) {
      await removeMember(cluster, cluster.member(name), load);
      await cluster.compareHashes();
    }
    const wrong = await load.finish();
    invariant(wrong.length === 0, wrong.join('\n'));
    const names = (await cluster.list()).map((member) => member.name);
    expect(names.join() === 'm4', `left are ${names.join()}`);
    return `${load.acknowledged} puts acknowledged, ${load.failures} unanswered`;
  } finally {
    load.close();
  }
}

async function removeMember(
  cluster: TestCluster,
  member: TestMember,
  load: SteadyLoad,
): Promise<void> {
  const others = cluster.running.filter((other) => other !== member);
  load.setEndpoints(others.map(({ endpoint }) => endpoint));
  const id = await idOf(member);
  const { exited } = member.process;
  const [asked] = others;
  if (asked === undefined) throw new Error('no other member');
  await removeThrough(asked, id);
  const exit = await withTimeout(exited, END_TIMEOUT_MS);
  expect(exit !== undefined, `${member.name} goes on after its removal`);
  await cluster.remove(member);
}

/** A removal that timed out may have been applied: repeating it would be refused for ever. */
async function removeThrough({ client }: TestMember, id: bigint): Promise<void> {
  await retried('member remove', async () => {
    const { members } = await client.cluster.memberList();
    if (members.some((member) => member.id === id)) await client.cluster.memberRemove(id);
  });
}

/** A member is told its new peer URL, and comes back on it. */
async function changeAddress(cluster: TestCluster): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c']);
  const [moved] = await cluster.followers();
  if (moved === undefined) throw new Error('no followers');
  const id = await idOf(moved);
  const others = cluster.running.filter((member) => member !== moved);
  await moved.stop();
  moved.movePeerPort();
  await others[0]?.client.cluster.memberUpdate(id, [moved.peerUrl]);
  for (let count = 0; count < 200; count++) await others[0]?.client.kv.put(`k${count}`, 'v');
  await cluster.restart(moved);
  await retried('the moved member follows', async () => {
    const { kvs } = await moved.client.kv.get('k199');
    expect(kvs.length === 1, 'it is behind');
  });
  await cluster.compareHashes();
  // Others find it too when they lead.
  await cluster.moveLeader(moved);
  await moved.client.kv.put('moved', 'leads');
  await cluster.compareHashes();
  return '';
}

async function removedStops(cluster: TestCluster): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c', 'd']);
  await delay(HEALTH_WAIT_MS);
  const [leader, asleep, awake] = await cluster.leaderFirst();
  if (asleep === undefined || awake === undefined) throw new Error('no followers');
  // One hears of its removal as it happens.
  const { process } = awake;
  const awakeId = await idOf(awake);
  await removeThrough(leader, awakeId);
  const exit = await withTimeout(process.exited, END_TIMEOUT_MS);
  expect(exit?.code === 0, `the removed member ended with ${exit?.code}`);
  expect(/permanently removed from the cluster/.test(process.log), lastLines(process.log));
  // It does not come back,
  await expectRefusedStart(awake);
  // and one that slept finds out when it wakes.
  const asleepId = await idOf(asleep);
  await asleep.kill();
  await removeThrough(leader, asleepId);
  await expectRefusedStart(asleep);
  await leader.client.kv.put('after', 'both');
  return '';
}

/** Left to the shutdown's deadline, a waiting call would end with a lost connection. */
async function removedLetsGo(cluster: TestCluster): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c', 'd']);
  await delay(HEALTH_WAIT_MS);
  const [leader, asked, frozen] = await cluster.leaderFirst();
  await asked.client.cluster.memberRemove(await idOf(asked));
  const id = await idOf(frozen);
  frozen.process.signal('SIGSTOP');
  await removeThrough(leader, id);
  const put = refused('server stopped', () => frozen.client.kv.put('too', 'late'));
  // The put reaches the socket before the answer to a later call arrives.
  await leader.client.kv.put('after', 'both');
  frozen.process.signal('SIGCONT');
  await put;
  return '';
}

/** Its peers reject it before it has applied the change. */
async function slowAnswersRemoval(cluster: TestCluster): Promise<string> {
  for (const name of ['a', 'b']) await cluster.create({ name, kind: 'ours' });
  const prefix = ['env', 'GOFAIL_FAILPOINTS=raftBeforeSave=sleep(400)'];
  const slow = await cluster.create({ name: 'c', kind: 'ours', prefix, hasFailpoints: true });
  await cluster.foundWith(cluster.members);
  const [leader, follower] = await cluster.leaderFirst();
  if (leader === slow) await slow.client.maintenance.moveLeader(await idOf(follower));
  await delay(HEALTH_WAIT_MS);
  await slow.client.cluster.memberRemove(await idOf(slow));
  return '';
}

async function expectRefusedStart(member: TestMember): Promise<void> {
  const started = await member.launch(`${member.name}=${member.peerUrl}`, 'new');
  const exit = await withTimeout(started.exited, END_TIMEOUT_MS);
  const end = lastLines(started.log);
  inTime(exit !== undefined, `${member.name} goes on\n${end}`);
  // With any other code, systemd would restart it for ever.
  expect(exit.code === 0, `${member.name} ended with ${exit.code}\n${end}`);
  expect(started.log.includes('permanently removed'), `${member.name} gave no reason\n${end}`);
}

async function reuseUrl(cluster: TestCluster): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c']);
  await delay(HEALTH_WAIT_MS);
  const [leader, removed] = await cluster.leaderFirst();
  const { exited } = removed.process;
  await removeThrough(leader, await idOf(removed));
  await leader.client.cluster.memberAdd([removed.peerUrl], { isLearner: true });
  inTime((await withTimeout(exited, END_TIMEOUT_MS)) !== undefined, 'the removed member goes on');
  invariant(!leader.log.includes('permanently removed'), 'the leader takes itself for removed');
  await leader.client.kv.put('after', 'the change');
  return '';
}

async function emptyDisk(cluster: TestCluster): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c']);
  const [victim] = await cluster.followers();
  if (victim === undefined) throw new Error('no followers');
  const id = await idOf(victim);
  await victim.kill();
  victim.wipe();
  const message = await cluster.restart(victim).then(
    () => 'it started',
    (error: Error) => error.message,
  );
  const expected = `member ${id.toString(16)} has already been bootstrapped`;
  expect(message.includes(expected), `no refusal: ${message}`);
  return expected;
}

async function idOf(member: TestMember): Promise<bigint> {
  return (await member.status()).header?.memberId ?? 0n;
}
