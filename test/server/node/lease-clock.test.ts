// When leases count as expired around times in which no renewal could be taken. A failure means a
// live lease that is lost to an outage, or a dead one that outlasts several.

import { expect, it } from 'vitest';
import { LeaseClock } from '../../../server/node/lease/lease-clock.ts';

function setUp() {
  const time = { nowMs: 0, monotonicMs: () => time.nowMs, wallMs: () => time.nowMs };
  const clock = new LeaseClock(time, time, 100);
  let last = 0;
  /** Returns how far the cutoff is behind the time. */
  const tick = (count: number, isPaused = false, stepMs = 100) => {
    for (let i = 0; i < count; i++) {
      time.nowMs += stepMs;
      clock.setPaused(isPaused);
      expect(clock.cutoffMs()).toBeGreaterThanOrEqual(last);
      last = clock.cutoffMs();
    }
    return clock.monotonicMs() - last;
  };
  return { clock, tick };
}

it('defers nothing while the loop runs, even late', () => {
  expect(setUp().tick(50, false, 600)).toBe(0);
});

it('defers expiry for a whole pause, and for two seconds after it', () => {
  const { tick } = setUp();
  expect(tick(601, true)).toBe(60_000);
  expect(tick(21)).toBe(62_100);
  expect(tick(1)).toBe(0);
});

it('takes a blocked loop for a pause, with a grace no longer than the gap', () => {
  const { tick } = setUp();
  expect([tick(1, false, 800), tick(8), tick(1)]).toEqual([800, 1600, 0]);
});

it('does not add up pauses that follow each other', () => {
  const { tick } = setUp();
  for (let round = 0; round < 100; round++) {
    expect(tick(1, false, 3000)).toBeLessThanOrEqual(3000 + 2000);
    tick(1);
  }
});

it('ends a grace on request, but not a pause', () => {
  const { clock, tick } = setUp();
  tick(11, true);
  clock.endGrace();
  expect(tick(1)).toBe(1100);
  clock.endGrace();
  expect(tick(1)).toBe(0);
});
