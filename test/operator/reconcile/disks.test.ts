// Goal: a stall, damage and a repair each show in the conditions and in one Event. Method: a
// simulated cluster at rest, of which one member reports one after the other.

import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import type { DiskReport, Observed } from '../../../operator/model/observed.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

const HEALTHY = { isStalled: false, damage: '', advice: '', lastRepairMs: 0, lastRepaired: '' };

it('reports each fault of a disk once, and counts its member as unhealthy', () => {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
  settle(world, []);
  let seen = world.observe(0) as Observed;
  expect(findCondition(seen.cluster.status?.conditions, 'DisksHealthy')).toBeUndefined();
  const report = (change: Partial<DiskReport> | 'silent', silent = {}) => {
    const statuses = new Map(
      [...seen.statuses].map(([name, answer], i) => [
        name,
        i === 2 && change === 'silent'
          ? ({ kind: 'failed', message: 'refused', ...silent } as const)
          : { ...answer, disk: { ...HEALTHY, ...(i === 2 && change !== 'silent' && change) } },
      ]),
    );
    const { status, actions } = plan({ ...seen, statuses }, world.nowMs);
    seen = { ...seen, cluster: { ...seen.cluster, status } };
    const disks = findCondition(status.conditions, 'DisksHealthy');
    const events = actions.filter(({ event }) => event.reason.startsWith('Disk'));
    return [
      disks?.reason,
      disks?.status,
      findCondition(status.conditions, 'Ready')?.status,
      events.length,
    ];
  };
  const damaged = {
    damage: `checksum mismatch in ${'x'.repeat(2000)}`,
    advice: 'start the others',
  };
  const repaired = { lastRepairMs: world.nowMs - 1000, lastRepaired: 'checksum mismatch' };
  expect(report({})).toEqual(['NoDiskFaults', 'True', 'True', 0]);
  expect(report({ isStalled: true })).toEqual(['DiskStalled', 'False', 'False', 1]);
  expect(report({ isStalled: true, ...damaged })).toEqual(['DiskDamaged', 'False', 'False', 1]);
  expect(report(damaged)).toEqual(['DiskDamaged', 'False', 'False', 0]);
  expect(report('silent')).toEqual(['NoContact', 'Unknown', 'False', 0]);
  expect(report('silent', { diskFault: 'stalled' })).toEqual(['DiskStalled', 'False', 'False', 1]);
  expect(report('silent', { diskFault: 'damaged' })).toEqual(['DiskDamaged', 'False', 'False', 1]);
  expect(report(repaired)).toEqual(['DiskRepaired', 'True', 'True', 1]);
  expect(report(repaired)).toEqual(['DiskRepaired', 'True', 'True', 0]);
  expect(report({ lastRepairMs: world.nowMs - 4_000_000 })[0]).toBe('NoDiskFaults');
});
