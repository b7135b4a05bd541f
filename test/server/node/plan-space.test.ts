// Goal: a member whose disk fills retreats in one order, stops nobody who could go on, and returns
// by itself. Method: one change at a time to a member with room, whose reserve is 100. A failure
// means a cluster that refuses writes without need or for ever, or a disk that fills.

import { describe, expect, it } from 'vitest';
import { backlogOf, bytesAfter } from '../../../server/node/space/backlog.ts';
import { keptLogBytesMax, planSpace } from '../../../server/node/space/plan-space.ts';

function free(freeBytes) {
  const store = { freeBytes, reserveBytes: 100 };
  return { disks: { store, log: store } };
}
const peers = (...states) => ({
  peers: states.map((state, i) => ({ id: BigInt(i + 2), isLearner: false, state })),
});
const spare = (bytes) => ({ spareBytes: { log: 0, held: 0, aside: 0, archive: 0, ...bytes } });
const ROOMY = {
  ...free(1000),
  ...spare({}),
  isGuarded: true,
  garbageBytes: 0,
  reclaimNeedsBytes: () => 30,
  flushBytesAfter: () => 0,
  reclaiming: 'idle',
  isSending: false,
  inUseBytes: 500,
  storeBytes: 500,
  quotaBytes: 1000,
  localId: 1n,
  role: 'voter',
  state: 'room',
  alarmedIds: [],
  peers: [],
  source: { storeBytes: 500, catchUpBytes: 10 },
};
const own = { alarmedIds: [1n] };
const leader = { role: 'leader' };
const out = { state: 'out' };
const others = peers('room', 'room');
const shrunk = (catchUpBytes) => ({ ...others, source: { storeBytes: 20, catchUpBytes } });
const backlog = (catchUpBytes) => ({ source: { storeBytes: 500, catchUpBytes } });
const snapshot = {
  source: { storeBytes: 30, catchUpBytes: 30, isSnapshot: true },
  storeBytes: 30,
};
const history = (garbageBytes, reclaiming = 'idle') => ({
  state: 'short',
  garbageBytes,
  reclaiming,
});
const fullLog = { disks: { store: free(90).disks.store, log: free(40).disks.log } };
const flush = (sizeBytes) => ({ flushBytesAfter: () => sizeBytes });
const oneAbsent = peers('room', 'absent');

function planned(changes) {
  const { drop, reclaims, paces, state, alarm } = planSpace(Object.assign({}, ROOMY, ...changes));
  const steps = [...drop, reclaims && 'reclaim', paces && 'pace', state !== 'room' && state];
  steps.push(alarm?.kind, alarm?.kind === 'clear' && alarm.memberId);
  return steps.filter(Boolean).join(' ');
}

const check = (_, changes, expected) => expect(planned(changes)).toBe(expected);

describe('what is dropped', () => {
  const all = spare({ log: 20, held: 20, aside: 20 });
  const garbage = { garbageBytes: 20 };
  const large = { garbageBytes: 2 ** 25 };
  const logDisk = { disks: { store: free(1000).disks.store, log: free(90).disks.log } };
  it.each([
    ['room', [all, garbage], ''],
    ['old segments that are enough', [free(140), all], 'log'],
    ['more that is missing', [free(120), all], 'log aside'],
    ['a reserve that only the end of a backup restores', [free(55), all], 'log aside held'],
    ['a backup on a tight disk', [free(101), spare({ held: 90, archive: 20 })], ''],
    ["a backup in etcd's quota mode", [free(60), spare({ held: 90 }), { isGuarded: false }], ''],
    ['a lagging archive', [free(130), spare({ archive: 90 })], ''],
    ['the same near the reserve', [free(120), spare({ archive: 90 })], 'archive'],
    ['little that is held', [free(99), others, spare({ held: 5 })], 'short'],
    ["etcd's quota mode", [free(9), all, { isGuarded: false }], 'log aside held'],
    ["the log's own disk", [logDisk, all, garbage], 'log'],
    ['garbage of half the free space', [free(140), { garbageBytes: 70 }], 'reclaim'],
    ['less', [free(140), { garbageBytes: 69 }], ''],
    ['as much garbage as data', [free(140), garbage, { inUseBytes: 20 }], 'reclaim'],
    ['garbage that a backup reads', [free(110), large, { isSending: true }], ''],
    ['garbage during a compaction', [free(140), large, { reclaiming: 'waiting' }], ''],
    ['no room to remove it', [free(20), garbage], 'short raise'],
    ['little garbage', [free(140), { garbageBytes: 5 }], ''],
    ['the same below the reserve', [free(90), { garbageBytes: 5 }], 'short raise'],
    ['little that ends an alarm', [free(121), own, { garbageBytes: 5 }], 'reclaim short'],
    ['much garbage on an ample disk', [large], ''],
    ['a retreat that will be enough', [free(90), garbage], 'reclaim pace'],
    ["the same in etcd's quota mode", [free(90), garbage, { isGuarded: false }], ''],
    [
      'one that is too slow',
      [free(49), { garbageBytes: 90, reclaiming: 'running' }],
      'short raise',
    ],
  ])('with %s', check);
});

describe('a member alone', () => {
  it.each([
    ['a disk at its reserve', [free(100)], ''],
    ['a full disk', [free(99)], 'short raise'],
    ['no room at all', [free(0), own, { state: 'short', source: undefined }], 'short'],
    ['little more than the reserve after a restart', [free(120), own], 'short'],
    ['the same after a disarm', [free(120), { state: 'short' }], 'short'],
    ['room again', [free(125), own, { state: 'short' }], 'clear 1'],
    ['a removal that is due', [free(130), own, { garbageBytes: 70, reclaiming: 'waiting' }], ''],
    [
      'one that has failed',
      [free(130), own, { garbageBytes: 70, reclaiming: 'blocked' }],
      'clear 1',
    ],
    ['one with room', [free(150), own, { garbageBytes: 50, reclaiming: 'running' }], 'clear 1'],
    ['a quota that is nearly used', [{ inUseBytes: 960 }, own], ''],
    ['no quota', [{ inUseBytes: 960, quotaBytes: -1 }, own], 'clear 1'],
    ["etcd's quota mode", [own, { isGuarded: false }], ''],
  ])('with %s', check);
});

describe('a member of a cluster', () => {
  it.each([
    ['others that have room', [free(99), others], 'short'],
    ['the leadership', [free(99), others, leader], 'short'],
    ['half of its reserve', [free(49), others], 'out'],
    ['a little more since', [free(82), others, out], 'out'],
    ['enough to stay after its backlog', [free(83), others, out], 'short'],
    ['the same among members of Go etcd', [free(99), others, out, { source: undefined }], 'out'],
    ['history that would push it out', [free(48), others, history(5)], 'reclaim short'],
    ['history that it has room for', [free(70), others, history(19)], 'short'],
    [
      'a removal that soon would not fit',
      [free(70), others, history(5), { reclaimNeedsBytes: () => 60 }],
      'reclaim short',
    ],
    ['a removal that borrows space', [free(20), others, history(5, 'running')], 'short'],
    ['the same and an absent member', [free(20), oneAbsent, history(5, 'running')], 'short'],
    [
      'a removal that writers outrun',
      [free(12), others, history(40, 'running'), backlog(0)],
      'out',
    ],
    [
      'the same while it is needed',
      [free(12), oneAbsent, history(40, 'running'), backlog(0)],
      'short raise',
    ],
    ['a removal that has failed', [free(45), others, history(10, 'blocked')], 'out'],
    ["a removal beside the log's full disk", [fullLog, others, history(40, 'running')], 'out'],
    ['its reserve again', [free(100), others, out], 'short'],
    ['room again', [free(125), others, out], ''],
    ['a cluster whose data would fit now', [free(49), shrunk(18), out], 'short'],
    ['the same without room to catch up', [free(49), shrunk(19), out], 'out'],
    ['an alarm that is not needed any more', [free(49), others, own], 'short clear 1'],
    ['another full member', [free(99), peers('room', 'short')], 'short raise'],
    ['a dead member', [free(49), peers('room', 'absent'), out], 'short raise'],
    ['the same and no room at all', [free(5), oneAbsent, out], 'out'],
    ['the same and a large backlog', [free(49), oneAbsent, out, backlog(30)], 'out'],
    ['the same and an unknown backlog', [free(49), oneAbsent, out, { source: undefined }], 'out'],
    ['a dead member, and a backlog that just fits', [free(20), oneAbsent, out], 'short raise'],
    ['the same backlog while two serve', [free(20), peers('room', 'short'), out], 'out'],
    ['a backlog whose flush does not fit', [free(25), oneAbsent, out, flush(6)], 'out'],
    ['a backlog whose flush fits', [free(25), oneAbsent, out, flush(5)], 'short raise'],
    ['a dead member, and a snapshot that fits', [free(45), oneAbsent, out, snapshot], 'short'],
    ['the same once it has arrived', [free(45), oneAbsent, backlog(0)], 'short raise'],
    ['a snapshot that does not fit', [free(20), oneAbsent, out, snapshot], 'short'],
    ['a snapshot that is arriving', [free(20), oneAbsent, own, snapshot], 'short'],
    ['the same once the quorum is back', [free(20), others, own, snapshot], 'out'],
    ['its reserve, but a larger backlog', [free(110), oneAbsent, out, backlog(60)], 'out'],
    ['a backlog that arrives despite NOSPACE', [free(49), oneAbsent, own, backlog(30)], 'out'],
    [
      'others that have stepped back too',
      [free(5), peers('out', 'out'), out, backlog(0)],
      'short raise',
    ],
    ['an absent member, and writes that fit', [free(50), oneAbsent], 'short'],
    ['the same when they no longer fit', [free(49), oneAbsent], 'short raise'],
    ['the same when they fit again', [free(75), oneAbsent, own], 'short clear 1'],
    ['no room, and two that serve', [free(5), peers('room', 'short'), out], 'out'],
    ['a small gap, and two that serve', [free(49), peers('room', 'short'), out], 'short raise'],
    ['no answer yet', [free(51), peers('room', 'unknown')], 'short'],
    ['the same and no room for a backlog', [free(49), peers('room', 'unknown')], 'out'],
    ['the same on the leader', [free(49), peers('room', 'unknown'), leader], 'short'],
    ['one other voter', [free(49), peers('room')], 'short raise'],
    ['the same, and writes that fit', [free(50), peers('room')], 'short'],
    ['one other voter that is short too', [free(99), peers('short')], 'short raise'],
    ['two full members of five', [free(49), peers('room', 'room', 'room', 'out')], 'out'],
    ['no vote', [free(49), peers('short'), { role: 'learner' }], 'out'],
    ['the alarm of a member that runs', [leader, peers('short'), { alarmedIds: [2n] }], ''],
    ['that of one that is down', [leader, peers('absent'), { alarmedIds: [2n] }], 'clear 2'],
    ['that of one that was removed', [leader, { alarmedIds: [9n] }], 'clear 9'],
    ['the same on a follower', [{ alarmedIds: [9n] }], ''],
  ])('with %s', check);

  it('counts no learner for the quorum', () => {
    const learner = { id: 9n, isLearner: true, state: 'room' };
    expect(planned([free(49), { peers: [...peers('room').peers, learner] }])).toBe('short raise');
  });
});

it.each([
  [800, 100, 350],
  [800, 900, 100],
  [2 ** 35, 0, 2 ** 33],
  [-1, 100, 2 ** 33],
])('with a quota of %i and a store of %i, keeps %i bytes of log', (quota, store, kept) => {
  expect(keptLogBytesMax(quota, store)).toBe(kept);
});

it('tells a member at least the size of what it lacks, and at most twice that', () => {
  const sizeOf = (index) => (index > 900 && index <= 950 ? 100_000 : 100);
  const entry = (index) => ({ data: { length: sizeOf(index) } });
  const backlog = backlogOf({ firstIndex: 11, lastIndex: 1000, entry });
  expect([backlog.length < 12, bytesAfter(backlog, 9)]).toEqual([true, undefined]);
  for (let index = 1000, lacking = 0; index >= 10; lacking += sizeOf(index--)) {
    expect(bytesAfter(backlog, index)).toBeGreaterThanOrEqual(lacking);
    expect(bytesAfter(backlog, index)).toBeLessThanOrEqual(Math.max(2 * lacking, 4096));
  }
});
