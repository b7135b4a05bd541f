// Goal: a call whose token is newer than this member waits for it, and nobody can make calls wait
// without bounds. Method: stepped time and an index that the test moves. A failure is a client that
// is refused right after it logged in elsewhere, or memory that grows.
import { expect, it } from 'vitest';
import {
  WAITING_BYTES_MAX,
  WAITING_CALLS_MAX,
  WAITING_MS_MAX,
} from '../../../server/identity/limits.ts';
import { WaitingCalls } from '../../../server/identity/waiting-calls.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

interface World {
  readonly time: SteppedTime;
  readonly waiting: WaitingCalls;
  readonly told: number[];
  readonly add: (index: number, heldBytes?: number) => boolean;
  applied: number;
  isBehind?: boolean;
}

function open(): World {
  const time = new SteppedTime();
  const told: number[] = [];
  const waiting = new WaitingCalls(
    () => world.applied,
    time,
    () => time.monotonicMs(),
    (done) => time.after(100, () => done(world.isBehind !== true)),
  );
  const add = (index: number, heldBytes = 10): boolean =>
    waiting.add({ index, heldBytes, proceed: () => told.push(index) });
  const world: World = { time, waiting, told, add, applied: 5 };
  return world;
}

it('go on once the entry is applied', () => {
  const world = open();
  world.isBehind = true;
  expect(world.add(5)).toBe(false);
  expect([world.add(6), world.add(8)]).toEqual([true, true]);
  world.time.advance(100);
  expect(world.told).toEqual([]);
  world.applied = 7;
  world.time.advance(100);
  expect(world.told).toEqual([6]);
  world.applied = 8;
  world.time.advance(100);
  expect(world.told).toEqual([6, 8]);
  expect(world.time.timerCount).toBe(0);
});

it('go on once the member has caught up, unless it still lacks the tokens of its peers', () => {
  const world = open();
  world.applied = 0;
  world.add(1000);
  world.time.advance(1000);
  expect(world.told).toEqual([]);
  world.applied = 5;
  world.time.advance(50);
  // This login may be newer than the read index that is under way.
  world.add(2000);
  world.time.advance(100);
  expect(world.told).toEqual([1000]);
  world.time.advance(100);
  expect(world.told).toEqual([1000, 2000]);
});

it('go on after the longest wait', () => {
  const world = open();
  world.isBehind = true;
  world.add(2 ** 60);
  world.time.advance(WAITING_MS_MAX - 100);
  expect(world.told).toEqual([]);
  world.time.advance(200);
  expect(world.told).toEqual([2 ** 60]);
});

it('waiting calls are bounded in number and bytes', () => {
  const world = open();
  expect(world.add(6, WAITING_BYTES_MAX)).toBe(true);
  expect(world.add(6, 1)).toBe(false);
  world.applied = 6;
  world.time.advance(100);
  for (let i = 0; i < WAITING_CALLS_MAX; i++) expect(world.add(7, 0)).toBe(true);
  expect(world.add(7, 0)).toBe(false);
});

it('waiting calls that are open streams wait until the member has caught up', () => {
  const world = open();
  const { waiting, time, told } = world;
  world.isBehind = true;
  world.add(6);
  waiting.add({ index: 7, heldBytes: 0, stream: { finished: true }, proceed: () => told.push(7) });
  waiting.add({ index: 8, heldBytes: 0, stream: { finished: false }, proceed: () => told.push(8) });
  time.advance(20_000);
  world.isBehind = false;
  expect(told).toEqual([6, 7]);
  time.advance(200);
  expect(told).toEqual([6, 7, 8]);
});
