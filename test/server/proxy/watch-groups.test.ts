// Goal: watchers share watches and checks only where none loses an event or gains a permission.
// Method: the test gives the cluster's answers, in the orders that matter. A failure means a gap,
// events for a user who may not read them, or a watch for each client at the members.
import { setImmediate as settle } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { PERMISSION_READS_MAX } from '../../../server/proxy/grpc/permission-reads.ts';
import { type Member, WatchRig } from './watch-rig.ts';

const CROWD = 3 * PERMISSION_READS_MAX;

/** The different things that these watchers were told. */
function told(members: readonly Member[]): string[] {
  return [...new Set(members.map((member) => member.told.join(', ')))];
}

it('admits nobody by a read with another token', async () => {
  const rig = await WatchRig.running();
  const members = await rig.arrive(CROWD, (i) => ({ token: i % 2 === 0 ? 'good' : 'bad' }));
  expect(await rig.answerAll((token) => token === 'good')).toBe(PERMISSION_READS_MAX + 2);
  rig.sources[0].event(11);
  await settle();
  expect(told(members.filter(({ token }) => token === 'good'))).toEqual([
    'created at 10, event 11',
  ]);
  expect(told(members.filter(({ token }) => token === 'bad'))).toEqual(['']);
  expect(rig.sources.slice(1).map(({ token }) => token)).toEqual(Array(CROWD / 2).fill('bad'));
});

it.each([1, CROWD])(
  'admits nobody by a read that %i earlier watchers have begun',
  async (count) => {
    const rig = await WatchRig.running();
    const early = await rig.arrive(count);
    if (count > 1) await rig.answer();
    const begun = rig.reads.splice(0);
    const late = await rig.arrive(CROWD);
    for (const read of begun) read.grant();
    await settle();
    await rig.answerAll(() => false);
    expect([told(early), told(late)]).toEqual([['created at 10'], ['']]);
  },
);

it('lets others pass reads that take long, and still uses their answers', async () => {
  const rig = await WatchRig.running();
  const slow = await rig.arrive(PERMISSION_READS_MAX, () => ({ token: 'limited' }));
  const held = rig.reads.splice(0);
  const others = await rig.arrive(1);
  for (const fire of rig.timers.splice(0)) fire();
  await settle();
  await rig.answerAll();
  expect([told(slow), told(others)]).toEqual([[''], ['created at 10']]);
  for (const read of held) read.grant();
  await settle();
  expect(told(slow)).toEqual(['created at 10']);
});

it('sends a full round of reads in each turn, although none is answered', async () => {
  const rig = await WatchRig.running();
  await rig.arrive(30 * PERMISSION_READS_MAX, (i) => ({ token: `limited ${i}` }));
  for (let turn = 1; turn <= 30; turn++) {
    expect(rig.reads).toHaveLength(turn * PERMISSION_READS_MAX);
    for (const fire of rig.timers.splice(0)) fire();
    await settle();
  }
});

it('lets a newcomer pass a long queue of slow reads', async () => {
  const rig = await WatchRig.running();
  await rig.arrive(30 * PERMISSION_READS_MAX, (i) => ({ token: `limited ${i}` }));
  await rig.arrive(1, () => ({ token: 'other' }));
  rig.timers[0]();
  await settle();
  expect(rig.reads.at(-1).token).toBe('other');
});

it('creates the watchers of one client in the order of its requests', async () => {
  const rig = await WatchRig.running();
  const keyOf = (i) => ({ key: `${i}` });
  await rig.arrive(CROWD, keyOf);
  for (const source of rig.sources.slice(1)) source.create(10);
  await settle();
  const members = await rig.arrive(CROWD, keyOf);
  for (const member of members) {
    rig.reads.shift().grant();
    await settle();
    expect(member.told).toEqual(['created at 10']);
  }
});

it('sends no read for watchers that have left', async () => {
  const rig = await WatchRig.running();
  for (const member of await rig.arrive(CROWD, (i) => ({ token: `${i}` }))) member.isClosed = true;
  expect(await rig.answerAll()).toBe(PERMISSION_READS_MAX);
});

it('lets a watcher from now on begin after the events that pass during its check', async () => {
  const rig = await WatchRig.running();
  const [now, fixed] = await rig.arrive(2, (i) => ({ start: i === 0 ? 0 : 11 }));
  rig.sources[0].event(11);
  await settle();
  await rig.answerAll();
  rig.sources[0].event(12);
  await settle();
  expect([now.told, fixed.told]).toEqual([['created at 11', 'event 12'], []]);
  expect(rig.sources.map(({ nextRevision }) => nextRevision)).toEqual([13, 11]);
});

it('gives one place to a watcher that is placed again during its check', async () => {
  const rig = await WatchRig.running();
  const [member] = await rig.arrive(1);
  void rig.groups.place(member);
  await rig.answerAll(() => false);
  expect(rig.sources).toHaveLength(2);
});

it('merges a new watch without waiting for an event', async () => {
  const rig = await WatchRig.running();
  await rig.arrive(CROWD);
  await rig.answerAll(() => false);
  for (const source of rig.sources) source.create(10);
  await settle();
  expect(rig.sources.filter(({ isCanceled }) => !isCanceled)).toHaveLength(1);
  expect(rig.metrics.watchersCoalescing.read()).toBe(CROWD);
});

it('finds a watch to join behind many that begin in the future', async () => {
  const rig = new WatchRig();
  for (const start of [...Array.from({ length: 30 }, (_, i) => 1000 - i), ...Array(30).fill(11)]) {
    await rig.arrive(1, () => ({ start }));
    await rig.answerAll();
    rig.sources.at(-1).create(10);
    await settle();
  }
  expect(rig.sources.length).toBeLessThan(35);
});

it('reports progress to those who ask, and again to one who asked after the request', async () => {
  const rig = await WatchRig.running();
  const members = await rig.arrive(3);
  await rig.answerAll();
  rig.groups.requestProgress(members[0]);
  rig.groups.requestProgress(members[1]);
  for (const revision of [11, 12, 13]) rig.sources[0].progress(revision);
  await settle();
  expect(members.map((member) => member.told.slice(1))).toEqual([
    ['progress 11'],
    ['progress 11', 'progress 12'],
    [],
  ]);
});

it('keeps a request for progress through a merge, and drops it when the watcher leaves', async () => {
  const rig = await WatchRig.running();
  const [merged, gone] = await rig.arrive(2, (i) => ({ token: `${i}` }));
  await rig.answerAll((token) => token === '1');
  rig.groups.requestProgress(merged);
  rig.sources[1].create(10);
  await settle();
  expect(rig.sources[0].progressRequests).toBe(1);
  rig.groups.requestProgress(gone);
  rig.groups.leave(gone);
  rig.sources[0].progress(11);
  await settle();
  expect([merged.told.slice(1), gone.told.slice(1)]).toEqual([['progress 11'], []]);
});

it('delivers an event that arrives together with the creation', async () => {
  const rig = new WatchRig();
  const members = await rig.arrive(1);
  rig.sources[0].create(10);
  rig.sources[0].event(11);
  await settle();
  expect(told(members)).toEqual(['created at 10, event 11']);
});

/** A crowd that resumes from revision 5, most of which shares the last watch. */
async function resumed(): Promise<{ rig: WatchRig; members: Member[] }> {
  const rig = new WatchRig();
  const members = await rig.arrive(CROWD, (i) => ({ start: 5, token: i === 7 ? 'bad' : '' }));
  rig.sources[0].create(10);
  rig.sources[0].event(5);
  await settle();
  await rig.answerAll((token) => token !== 'bad');
  return { rig, members };
}

it('lets watchers that resume from one revision catch up together', async () => {
  const { rig, members } = await resumed();
  expect(rig.sources.map(({ token }) => token)).toEqual(['', '', 'bad']);
  const [opener, refused] = [members[1], members[7]];
  rig.groups.leave(opener);
  rig.sources[1].create(10);
  rig.sources[1].event(5);
  rig.sources[1].progress(10);
  await settle();
  expect(told([opener, refused])).toEqual(['']);
  expect(told(members.slice(8))).toEqual(['created at 10, event 5, progress 10']);
});

it('gives each of them a watch of its own when theirs fails', async () => {
  const { rig, members } = await resumed();
  for (let round = 0; round < 3; round++) {
    for (const source of rig.sources.splice(0)) {
      source.create(10);
      source.fail();
    }
    await settle();
    await rig.answerAll();
  }
  expect(members.filter((member) => member.told.at(-1) !== 'failed')).toEqual([]);
});

it('asks for no progress when a watch that has caught up merges', async () => {
  const rig = await WatchRig.running();
  await rig.arrive(1, () => ({ start: 10 }));
  rig.sources[1].create(10);
  rig.sources[1].event(10);
  await settle();
  expect([rig.sources[1].isCanceled, rig.sources[0].progressRequests]).toEqual([true, 0]);
});

it.each([
  { checks: 'fail in an outage', isAnswered: false },
  { checks: 'are overtaken by an event', isAnswered: true },
])('opens one watch for resumed watchers whose checks $checks', async ({ isAnswered }) => {
  const rig = await WatchRig.running();
  const members = await rig.arrive(CROWD, () => ({ start: 11 }));
  rig.sources[0].event(11);
  await settle();
  await rig.answerAll(() => isAnswered);
  expect(rig.sources).toHaveLength(2);
  rig.sources[1].create(11);
  rig.sources[1].event(11);
  rig.sources[1].event(12);
  await settle();
  expect(told(members.slice(1))).toEqual(['created at 11, event 11, event 12']);
});

it('admits a refused watcher by no creation with another token or from before it came', async () => {
  const rig = await WatchRig.running();
  const early = await rig.arrive(2, (i) => ({ start: 11, token: `${i}` }));
  await rig.answerAll(() => false);
  const late = await rig.arrive(1, () => ({ start: 11, token: '0' }));
  rig.sources[1].create(10);
  await settle();
  await rig.answerAll(() => false);
  expect([...early, ...late].map((member) => member.told)).toEqual([['created at 10'], [], []]);
});

it('tells all refused watchers that resume of their error in two rounds', async () => {
  const rig = await WatchRig.running();
  const members = await rig.arrive(CROWD, () => ({ start: 11, token: 'bad' }));
  for (let round = 0; round < 2; round++) {
    await rig.answerAll(() => false);
    for (const source of rig.sources.splice(1)) source.refuse();
    await settle();
  }
  expect(told(members)).toEqual(['failed']);
});

it('closes a failed watch once, although its error detaches a slow client', async () => {
  const rig = new WatchRig();
  const [first, second] = await rig.arrive(2);
  await rig.arrive(1, () => ({ start: 5 }));
  rig.sources[0].create(10);
  await settle();
  await rig.answerAll();
  first.fail = () => rig.groups.leave(second);
  second.isClosed = true;
  rig.sources[0].fail();
  await settle();
  expect(rig.metrics.watchersCoalescing.read()).toBe(0);
});

it('begins a waiting watch without a leader, and again once there is one', async () => {
  const rig = await WatchRig.running();
  const [waiting] = await rig.arrive(1, () => ({ key: 'other' }));
  const open = () =>
    rig.sources
      .filter(({ isCanceled }) => !isCanceled)
      .map(({ requireLeader, nextRevision }) => [requireLeader, nextRevision]);
  await rig.setLeaderLost(true);
  expect(open()).toEqual([
    [true, 11],
    [false, 0],
  ]);
  rig.sources.at(-1).create(10);
  await settle();
  expect(waiting.told).toEqual(['created at 10']);
  await rig.setLeaderLost(false);
  expect(open()).toEqual([
    [true, 11],
    [true, 11],
  ]);
});
