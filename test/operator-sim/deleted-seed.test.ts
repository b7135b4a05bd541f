// Goal: a first member that was dropped leaves nothing that counts as a cluster. Method: histories,
// written out; random ones meet them rarely. A failure means a cluster that never starts.
import { expect, it } from 'vitest';
import { must } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { formatTime } from '../../operator/api/time.ts';
import { plan } from '../../operator/reconcile/plan.ts';
import { execute } from './executor.ts';
import { reconcile, settle } from './history.ts';
import { World } from './world.ts';

it('a cluster starts although a stale cache still has its deleted first member', () => {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
  const { api } = world;
  const interference = { failureChance: 0 };
  const rounds = (count: number): void => {
    for (let round = 0; round < count; round++) {
      world.pass(10_000);
      reconcile(world, [], { interference, ageRounds: 0 });
    }
  };
  rounds(3);
  world.pass(10_000);
  const stale = must(world.observe(0), 'cluster');
  const seed = must(stale.members[0], 'first member');
  const metadata = { ...seed.metadata, deletionTimestamp: formatTime(world.nowMs) };
  api.update(api.members, { ...seed, metadata });
  rounds(3);
  expect(api.members.size).toBe(0);
  execute(world, { plan: plan(stale, world.nowMs), seen: stale.cluster }, interference);
  settle(world, []);
  expect(api.claims.size).toBe(3);
});

it('a cluster starts although its first member answers after it was dropped', () => {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
  const { api, etcd } = world;
  const roundsUntil = (isDone: () => boolean): void => {
    for (let round = 0; round < 20 && !isDone(); round++) {
      world.pass(10_000);
      reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
    }
    expect(isDone()).toBe(true);
  };
  world.isBlind = true;
  roundsUntil(() => etcd.hasQuorum());
  const [seed] = api.members.values();
  const metadata = { ...seed.metadata, deletionTimestamp: formatTime(world.nowMs) };
  api.update(api.members, { ...seed, metadata });
  roundsUntil(() => api.members.get(metadata.name)?.status?.removed === true);
  world.isBlind = false;
  world.pass(10_000);
  // Only the records are written, as when the operator dies before it deletes the Pod.
  const seen = must(world.observe(0), 'cluster');
  const planned = plan(seen, world.nowMs);
  const actions = planned.actions.filter(({ kind }) => kind === 'patchMember');
  execute(world, { plan: { ...planned, actions }, seen: seen.cluster }, { failureChance: 0 });
  settle(world, []);
  expect(etcd.healthyVoters()).toHaveLength(3);
});
