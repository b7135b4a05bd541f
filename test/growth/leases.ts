// The axes of leases, on a lessor with stepped time.
import { expect, vi } from 'vitest';
import { LeaseTable } from '../../server/lease/lease.ts';
import { CHECKPOINT_INTERVAL_MS, Lessor } from '../../server/lease/lessor.ts';
import { LeaseAccess } from '../../server/node/lease/lease-access.ts';
import { LeaseClock } from '../../server/node/lease/lease-clock.ts';
import { LeaseKeeper } from '../../server/node/lease/lease-keeper.ts';
import { SimBackend } from '../sim/sim-backend.ts';
import { SteppedTime } from '../support/stepped-scheduler.ts';
import { type Axis, Work } from './axis.ts';

const OPTIONS = { minTtlSeconds: 2, checkpoints: true };

export const LEASE_AXES: readonly Axis[] = [
  {
    name: 'countdowns touched in one turn of a promotion, by the leases',
    n: 10_000,
    cost: (n) => {
      const { keeper, lessor, time, longestTurn } = member(n);
      const most = longestTurn(() => keeper.promote());
      expect(lessor.expired(time.monotonicMs() + 1e7, n)).toHaveLength(n);
      return most;
    },
  },
  {
    name: 'countdowns touched in one turn of a demotion, by the leases',
    n: 1000,
    cost: (n) => {
      const { keeper, longestTurn } = member(n);
      longestTurn(() => keeper.promote());
      return 1 + longestTurn(() => keeper.demote());
    },
  },
  {
    name: 'countdowns touched in one turn of a listing, by the leases',
    n: 10_000,
    cost: (n) => {
      const { keeper, access, longestTurn } = member(n);
      longestTurn(() => keeper.promote());
      let listed = [];
      const most = longestTurn(() => access.list((ids) => (listed = ids)));
      expect(new Set(listed).size).toBe(n);
      return most;
    },
  },
  {
    name: 'checkpoints proposed for a renewed lease in an interval, by the intervals of leading',
    n: 2,
    cost: (n) => {
      const lessor = new Lessor(new SimBackend(), OPTIONS);
      lessor.grant(1n, 3600);
      lessor.promote(0, 0);
      let proposed = 0;
      for (let nowMs = 1000; nowMs <= n * CHECKPOINT_INTERVAL_MS; nowMs += 1000) {
        for (const { id, remainingTtlSeconds } of lessor.dueCheckpoints(nowMs, 1000)) {
          lessor.checkpoint(id, remainingTtlSeconds, true);
          proposed++;
        }
        lessor.startFresh(nowMs);
        if (nowMs % 70_000 !== 0 || lessor.renew(1n, nowMs).kind !== 'checkpointed') continue;
        lessor.checkpoint(1n, 0, true);
        lessor.renew(1n, nowMs);
        proposed++;
      }
      return proposed / n;
    },
  },
];

/** A follower with `count` leases, on which each look at the clock takes a millisecond. */
function member(count: number) {
  const work = new Work();
  const time = new SteppedTime();
  time.lookMs = 1;
  const lessor = new Lessor(new SimBackend(), OPTIONS);
  const added = vi.spyOn(LeaseTable.prototype, 'add');
  for (let i = 1; i <= count; i++) lessor.grant(BigInt(i), 3600);
  for (const [lease] of added.mock.calls) work.touches(lease, 'expiryMs');
  added.mockRestore();
  const leaseClock = new LeaseClock(time, time, Infinity);
  const proposals = { revoke: () => undefined, checkpoint: () => undefined };
  const keeper = new LeaseKeeper(lessor, { clock: leaseClock, scheduler: time }, 1000, proposals);
  const access = new LeaseAccess({ lessor, clock: time, leaseClock, scheduler: time });
  const longestTurn = (begin: () => void): number => {
    let most = work.of(begin);
    while (time.turnCount > 0)
      most = Math.max(
        most,
        work.of(() => time.turn()),
      );
    return most;
  };
  return { lessor, time, keeper, access, longestTurn };
}
