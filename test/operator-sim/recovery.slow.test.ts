// Goal: a lost quorum comes back from one member when somebody asks for it, whatever happens on the
// way, and never by itself. Method: histories by seed in which a majority is lost; operators die
// between any two acts and see old objects. The model refuses to force a member while another runs
// or a quorum is there. A failure prints its seed.
import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import type { Pod } from '../../operator/api/kube-objects.ts';
import { ANNOTATION_RECOVER_QUORUM } from '../../operator/api/labels.ts';
import { isForcedPod } from '../../operator/specs/forced-pod.ts';
import { seedsOr } from '../support/seeds.ts';
import { reconcile, settle } from './history.ts';
import { World } from './world.ts';

const SEEDS = seedsOr(1, 60);
const ROUNDS = 60;
const CALM = { interference: { failureChance: 0 }, ageRounds: 0 };

describe('a lost quorum', () => {
  it.each(SEEDS)('of the random seed %i comes back', (seed) => {
    const prng = new Prng(seed);
    const world = new World(
      { replicas: prng.chance(0.5) ? 3 : 5, version: '3.7.0', replacement: { maxPerHour: 30 } },
      prng,
    );
    const trace: string[] = [];
    settle(world, trace);
    loseMajority(world, prng);
    const kept = Math.max(...[...world.etcd.processes.values()].map(({ data }) => data.index));
    rounds(world, trace, prng);
    expect(world.etcd.forced, 'nobody asked').toBe(0);
    let requests = 0;
    while (!isBack(world)) {
      requests += 1;
      expect(requests, trace.slice(-60).join('\n')).toBeLessThan(12);
      request(world);
      rounds(world, trace, prng);
    }
    // Somebody has declared the lost nodes gone, or they are back.
    for (const name of world.nodes.keys()) world.nodes.set(name, { isAlive: true, lostAtMs: 0 });
    settle(world, trace);
    expect(world.etcd.forced).toBeLessThanOrEqual(requests);
    expect(world.etcd.committed).toBeGreaterThanOrEqual(kept);
  });
});

describe('the revision', () => {
  /** Up to the Pod that forces the survivor, which is held before it starts. */
  function forcing(value: string): { readonly world: World; readonly pod: Pod } {
    const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
    settle(world, []);
    for (const pod of [...world.api.pods.values()].slice(1)) {
      world.finishPod(pod);
      world.api.claims.delete(`data-${pod.metadata.name}`);
    }
    request(world, value);
    for (let round = 0; round < ROUNDS; round++) {
      world.pass(10_000);
      reconcile(world, [], CALM);
      const pod = [...world.api.pods.values()].find(isForcedPod);
      if (pod !== undefined) return { world, pod };
    }
    throw new Error('nobody is forced');
  }

  it('is raised before the survivor serves, unless it is to be kept', () => {
    expect(forcing('auto').pod.spec.initContainers?.[0]?.['args']).toEqual(
      expect.arrayContaining(['raise-revision', '--bump-revision=auto']),
    );
    expect(forcing('auto:keep-revision').pod.spec.initContainers).toBeUndefined();
  });

  it('that cannot be raised fails the recovery, and the survivor runs as before', () => {
    const { world, pod } = forcing('auto');
    const status = { phase: 'Failed', ready: false, agentExitCode: 6, report: 'no room' } as const;
    world.api.update(world.api.pods, { ...pod, status });
    const trace: string[] = [];
    for (let round = 0; round < 10; round++) {
      world.pass(10_000);
      reconcile(world, trace, CALM);
    }
    expect(trace.join('\n')).toContain('its revision was not raised: no room');
    expect([world.api.cluster?.status?.recovery?.phase, world.etcd.forced]).toEqual(['Failed', 0]);
    expect([...world.etcd.processes.keys()]).toEqual([pod.metadata.name]);
  });
});

function isBack({ etcd }: World): boolean {
  return etcd.forced > 0 && etcd.hasQuorum();
}

/** Disks of some, nodes of others. */
function loseMajority(world: World, prng: Prng): void {
  const voters = [...world.etcd.processes.keys()];
  const lost = voters.slice(0, Math.floor(voters.length / 2) + 1);
  for (const name of lost) {
    const pod = world.api.pods.get(name);
    if (pod === undefined) continue;
    if (prng.chance(0.5)) {
      const node = world.podNodes.get(pod.metadata.uid ?? '') ?? '';
      world.stopProcess(name);
      world.nodes.set(node, { isAlive: false, lostAtMs: world.nowMs });
    } else {
      world.etcd.volumes.delete(world.volumeOf(pod) ?? '');
      world.finishPod(pod);
      if (prng.chance(0.5)) world.api.claims.delete(`data-${name}`);
    }
  }
}

function request({ api }: World, value: string = 'auto'): void {
  if (api.cluster === undefined) return;
  const { metadata } = api.cluster;
  const annotations = { ...metadata.annotations, [ANNOTATION_RECOVER_QUORUM]: value };
  api.cluster = api.touch({ ...api.cluster, metadata: { ...metadata, annotations } });
}

function rounds(world: World, trace: string[], prng: Prng): void {
  for (let round = 0; round < ROUNDS; round++) {
    world.pass(10_000);
    // Kubernetes forgets the Pods of a node that was deleted.
    for (const pod of [...world.api.pods.values()]) {
      const isStuck = pod.metadata.deletionTimestamp !== undefined && !world.isNodeAlive(pod);
      if (isStuck && prng.chance(0.2)) world.finishPod(pod);
    }
    reconcile(world, trace, {
      interference: {
        failureChance: prng.chance(0.1) ? 0.3 : 0,
        ...(prng.chance(0.2) ? { diesAfter: prng.below(4) } : {}),
      },
      ageRounds: prng.chance(0.15) ? prng.between(1, 3) : 0,
    });
  }
}
