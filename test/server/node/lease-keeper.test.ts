// Goal: what is left of long leases reaches the log in bounded pieces, one at a time, and nothing
// of it gets lost. Method: a lessor with stepped time, and a log that answers when it is told to. A
// failure means leases that start over with each new leader, or a queue of proposals that grows
// with the leases.
import { beforeEach, expect, it } from 'vitest';
import type { LeaseCheckpoint } from '../../../server/lease/lessor.ts';
import { Lessor } from '../../../server/lease/lessor.ts';
import { LeaseClock } from '../../../server/node/lease/lease-clock.ts';
import { LeaseKeeper } from '../../../server/node/lease/lease-keeper.ts';
import { SimBackend } from '../../sim/sim-backend.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

const INTERVAL_MS = 300_000;

let time: SteppedTime;
let lessor: Lessor;
let proposed: (readonly LeaseCheckpoint[])[];
let answers: ((isApplied: boolean) => void)[];

beforeEach(() => {
  time = new SteppedTime();
  lessor = new Lessor(new SimBackend(), { minTtlSeconds: 2, checkpoints: true });
  proposed = [];
  answers = [];
  const keeper = new LeaseKeeper(
    lessor,
    { clock: new LeaseClock(time, time, Infinity), scheduler: time },
    0,
    {
      revoke: () => undefined,
      checkpoint: (checkpoints, done) => {
        proposed.push(checkpoints);
        answers.push((isApplied) => {
          if (isApplied) {
            for (const { id, remainingTtlSeconds } of checkpoints) {
              lessor.checkpoint(id, remainingTtlSeconds, true);
            }
          }
          done(isApplied);
        });
      },
    },
  );
  keeper.promote();
});

function grant(count: number): void {
  for (let i = 1; i <= count; i++) lessor.grant(BigInt(i), 900);
  time.advance(500);
}

it('one entry waits for the one before it', () => {
  grant(1500);
  time.advance(INTERVAL_MS + 10_000);
  expect(proposed.map(({ length }) => length)).toEqual([1000]);
  answers.shift()?.(true);
  time.settle();
  expect(proposed.map(({ length }) => length)).toEqual([1000, 500]);
});

it('what was lost is proposed again', () => {
  grant(1);
  time.advance(INTERVAL_MS);
  answers.shift()?.(false);
  time.advance(500);
  expect(proposed).toHaveLength(2);
  expect(proposed[1]).toEqual(proposed[0]);
  answers.shift()?.(true);
  time.advance(INTERVAL_MS - 1000);
  expect(proposed).toHaveLength(2);
  time.advance(1500);
  expect(proposed[2]).toEqual([{ id: 1n, remainingTtlSeconds: 299 }]);
});

it('a renewal that overtook it is told at once', () => {
  grant(1);
  time.advance(INTERVAL_MS);
  expect(proposed[0]).toEqual([{ id: 1n, remainingTtlSeconds: 600 }]);
  // The checkpoint is lost, so the renewal's own one overtakes its repetition.
  answers.shift()?.(false);
  expect(lessor.renew(1n, time.monotonicMs())).toEqual({ kind: 'checkpointed' });
  lessor.checkpoint(1n, 0, true);
  expect(lessor.renew(1n, time.monotonicMs())).toEqual({ kind: 'renewed', ttlSeconds: 900 });
  time.advance(500);
  answers.shift()?.(true);
  time.advance(1000);
  expect(proposed[2]).toEqual([{ id: 1n, remainingTtlSeconds: 899 }]);
});
