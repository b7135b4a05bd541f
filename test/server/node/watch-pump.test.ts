// Goal: catching up leaves the turns short while clients connect, and is never starved by them.
// Method: a hub with endless work, on a clock that moves with each look. A failure means that a
// crowd waits seconds to be accepted, or that new connections stop the events.

import { expect, it } from 'vitest';
import { noteAccepted } from '../../../lib/process/accepted-connections.ts';
import { WatchPump } from '../../../server/node/watch-pump.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

it.each([
  ['a watcher', () => {}, 1, 100, 100],
  ['a connection', noteAccepted, 0, 100, 100],
  ['a connection and its watcher', noteAccepted, 1, 5, 10],
])('of 100 turns that each bring %s', (_name, accept, watcherCount, least, most) => {
  const time = new SteppedTime();
  const hub = { onWork: () => {}, step: () => true, slowCount: 1 };
  let sliceCount = 0;
  new WatchPump(hub, { clock: time, scheduler: time }, () => sliceCount++);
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
