// Goal: the timer is exact in a process that keeps up, and ends later in one that does not. A
// failure means members that are blamed for the operator's delay, or a hung one that goes unseen.
import { expect, it } from 'vitest';
import { afterAttending } from '../../../lib/base/attending.ts';

/** Runs a timer of two seconds whose ticks fire `lateMs` late. */
function run(lateMs: number): { readonly nowMs: number; readonly turns: number } {
  let [nowMs, turns, isOver] = [0, 0, false];
  const pending: (() => void)[] = [];
  const after = (delayMs: number, call: () => void): (() => void) => {
    pending.push(() => {
      nowMs += delayMs + lateMs;
      call();
    });
    return () => {};
  };
  afterAttending({ nowMs: () => nowMs, after }, 2_000, () => {
    isOver = true;
  });
  for (; !isOver && turns < 1_000; turns++) pending.shift()?.();
  return { nowMs, turns };
}

it.each([0, 1, 7, 15, 90])('ends on time when each tick is %i ms late', (lateMs) => {
  const { nowMs } = run(lateMs);
  expect(nowMs).toBeGreaterThanOrEqual(2_000);
  expect(nowMs).toBeLessThanOrEqual(2_000 + lateMs);
});

it.each([200, 60_000])('takes sixteen turns when each is %i ms late', (lateMs) => {
  expect(run(lateMs).turns).toBe(16);
});

it('ends although the clock is set back', () => {
  expect(run(-3_600_000).turns).toBe(80);
});
