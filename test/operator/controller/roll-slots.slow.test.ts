// Goal: a version of the operator that builds Pods differently does not roll all clusters at once.
// Method: several clusters in the model of test/operator-sim, their Pods marked as built by another
// version, planned through one RollSlots. A failure means that one bad release of the operator can
// take a member from every cluster, or that a cluster waits for others when it need not.
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import { ANNOTATION_CONFIG_HASH } from '../../../operator/api/labels.ts';
import { RollSlots } from '../../../operator/controller/roll-slots.ts';
import { execute } from '../../operator-sim/executor.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

function current(spec: Partial<EtcdClusterSpec>): World {
  const world = new World({ replicas: 3, version: '3.7.0', ...spec }, new Prng(1));
  world.startChance = 1;
  settle(world, []);
  return world;
}

function outdated(spec: Partial<EtcdClusterSpec> = {}): World {
  const world = current(spec);
  for (const pod of [...world.api.pods.values()]) {
    const annotations = { ...pod.metadata.annotations, [ANNOTATION_CONFIG_HASH]: 'old' };
    world.api.update(world.api.pods, { ...pod, metadata: { ...pod.metadata, annotations } });
  }
  return world;
}

function oldPods({ api }: World): number {
  return [...api.pods.values()].filter(
    ({ metadata }) => metadata.annotations?.[ANNOTATION_CONFIG_HASH] === 'old',
  ).length;
}

function reasonOf({ api }: World): string | undefined {
  return findCondition(api.cluster?.status?.conditions, 'Progressing')?.reason;
}

/** Returns the largest number of clusters that were partly rolled at a time. */
function run(slots: RollSlots, worlds: readonly World[], rounds: number): number {
  let most = 0;
  for (let round = 0; round < rounds; round++) {
    for (const [index, world] of worlds.entries()) {
      world.pass(10_000);
      const observed = world.observe(0);
      if (observed === undefined) continue;
      const plan = slots.plan({ namespace: 'db', name: `c${index}` }, observed, world.nowMs);
      execute(world, { plan, seen: observed.cluster }, { failureChance: 0 });
    }
    most = Math.max(most, worlds.filter((world) => [1, 2].includes(oldPods(world))).length);
  }
  return most;
}

it.each([
  [1, 'Disk'],
  [2, 'Disk'],
  [1, 'EmptyDir'],
] as const)('rolls all clusters, %i at a time, on %s', (limit, medium) => {
  const worlds = [0, 1, 2].map(() => outdated({ storage: { medium } }));
  expect(run(new RollSlots(limit), worlds, 200)).toBe(limit);
  expect(worlds.map(oldPods)).toEqual([0, 0, 0]);
  expect(worlds.map(reasonOf)).toEqual(['Converged', 'Converged', 'Converged']);
});

it.each([1, 3])('stops at a cluster of %i whose new Pod fails, until it is paused', (replicas) => {
  const [first, second, slots] = [outdated({ replicas }), outdated(), new RollSlots(1)];
  first.startChance = 0;
  run(slots, [first, second], 200);
  expect([oldPods(second), reasonOf(second)]).toEqual([3, 'RollQueued']);
  first.api.editSpec((spec) => ({ ...spec, paused: true }));
  run(slots, [first, second], 50);
  expect(oldPods(second)).toBe(0);
});

it('counts a roll that the previous process began', () => {
  const [first, second] = [outdated(), outdated()];
  first.startChance = 0;
  run(new RollSlots(1), [first, second], 10);
  run(new RollSlots(1), [first, second], 10);
  expect([first, second].map(oldPods)).toEqual([2, 3]);
});

it('with 0 rolls only the cluster whose spec is changed', () => {
  const [first, second, slots] = [outdated(), outdated(), new RollSlots(0)];
  run(slots, [first, second], 10);
  second.api.editSpec((spec) => ({ ...spec, options: { snapshotCount: 20_000 } }));
  run(slots, [first, second], 50);
  expect([first, second].map(oldPods)).toEqual([3, 0]);
});

it.each(['Disk', 'EmptyDir'] as const)('repairs a queued cluster on %s', (medium) => {
  const [world, slots] = [outdated({ storage: { medium } }), new RollSlots(0)];
  run(slots, [world], 5);
  for (const pod of [...world.api.pods.values()].slice(-1)) world.finishPod(pod);
  run(slots, [world], 100);
  expect(world.api.cluster?.status?.readyReplicas).toBe(3);
  expect([oldPods(world), reasonOf(world)]).toEqual([2, 'RollQueued']);
});

it('gives the slot of a roll that waits for a cordoned node to the next cluster', () => {
  const [first, second, slots] = [outdated(), outdated(), new RollSlots(1)];
  first.cordoned.add(first.observe(0).pods[0].spec.nodeName);
  run(slots, [first, second], 100);
  expect([first, second].map(oldPods)).toEqual([1, 0]);
  first.cordoned.clear();
  run(slots, [first, second], 30);
  expect(oldPods(first)).toBe(0);
});
