// Goal: catching up waits for watchers that are about to join it, is never starved by them, and is
// charged to the stream that needs it. Method: a hub with endless work or a real one, on a clock
// that moves with each look. A failure means that a crowd waits seconds to be accepted, that each
// resumed watcher reads the history for itself, or that new connections stop the events.

import { expect, it } from 'vitest';
import { noteAccepted } from '../../../lib/process/accepted-connections.ts';
import { ARRIVING_SLICE_INTERVAL_MS, CatchUpJob } from '../../../server/node/work/catch-up-job.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { openStore, put, remove } from '../../support/mvcc-harness.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';
import { RecordingSink, request } from '../mvcc/watch-harness.ts';

it.each([
  ['a watcher', () => {}, 1, 100, 100],
  ['a connection', noteAccepted, 0, 100, 100],
  ['a connection and its watcher', noteAccepted, 1, 5, 10],
])('of 100 turns that each bring %s', (_name, accept, watcherCount, least, most) => {
  const time = new SteppedTime();
  const hub = { onWork: () => {}, step: () => true, takeLeader: () => undefined, slowCount: 1 };
  let sliceCount = 0;
  new CatchUpJob(hub, { clock: time, scheduler: time }, () => sliceCount++);
  time.lookMs = 1;
  hub.onWork();
  for (let turn = 0; turn < 100; turn++) {
    accept();
    hub.slowCount += watcherCount;
    time.turn();
  }
  expect(sliceCount).toBeGreaterThanOrEqual(least);
  expect(sliceCount).toBeLessThanOrEqual(most);
});

function createMember(revisionCount) {
  const [time, store] = [new SteppedTime(), openStore(new SimBackend())];
  for (let i = 0; i < revisionCount; i++) put(store, `busy${i}`, 'x');
  const member = { time, store, sliceCount: 0 };
  new CatchUpJob(store.watchHub, { clock: time, scheduler: time }, () => member.sliceCount++);
  time.lookMs = 2;
  return member;
}

it.each([
  ['far behind join it in a pause', 2, 1],
  ['slightly behind do not pause it', 19_900, 4],
])('watchers that come one by one and are %s', (_name, startRevision, sliceCount) => {
  const member = createMember(20_000);
  const { time, store } = member;
  const stream = store.watchHub.open(new RecordingSink());
  for (let i = 0; i < 4; i++) {
    stream.create(request(`quiet${i}`, { startRevision }));
    time.turn();
  }
  expect(member.sliceCount).toBe(sliceCount);
  time.advance(ARRIVING_SLICE_INTERVAL_MS);
  expect(stream.syncedCount).toBe(4);
});

it('does not pause for them while a watcher that was current waits', () => {
  const member = createMember(0);
  const { time, store } = member;
  const sink = new RecordingSink();
  const stream = store.watchHub.open(sink);
  stream.create(request('busy'));
  sink.capacity = 0;
  for (let i = 0; i < 20_000; i++) put(store, 'busy', 'x');
  sink.capacity = Infinity;
  stream.drained();
  for (let i = 0; i < 4; i++) {
    stream.create(request(`quiet${i}`, { startRevision: 2 }));
    time.turn();
  }
  expect(member.sliceCount).toBe(4);
});

it('charges the catch-up after a large transaction to the stream that watches its keys', () => {
  const { time, store } = createMember(3000);
  const paid = new Set();
  for (const prefix of ['busy', 'quiet']) {
    const sink = Object.assign(new RecordingSink(), { addWork: () => paid.add(prefix) });
    const stream = store.watchHub.open(sink);
    for (let i = 0; i < 100; i++) stream.create(request(prefix, { end: `${prefix}z${i}` }));
  }
  remove(store, 'busy', 'busz');
  time.settle();
  expect([...paid]).toEqual(['busy']);
});
