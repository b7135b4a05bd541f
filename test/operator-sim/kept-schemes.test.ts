// Goal: a cluster returns on its volumes whatever its peers used, and never opens a closed port for
// that. Method: a simulated cluster is deleted, also in each round of a switch, and applied again
// with every setting; Pods are compared with the member list after each round. A failure means
// members that never find each other, or data on a port without TLS.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { SCHEME_MARKS } from '../../operator/specs/pvc.ts';
import { collectGarbage, deleteCluster } from './garbage-collector.ts';
import { reconcile, settle } from './history.ts';
import { checkCalls, takes } from './schemes.ts';
import { World } from './world.ts';

function specOf(enabled: boolean) {
  const port = { auto: true, enabled };
  return { replicas: 3, tls: { client: port, peer: port } };
}

function round(world: World): void {
  world.pass(5_000);
  reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  collectGarbage(world);
}

function running(hasTls: boolean): World {
  const world = new World(specOf(hasTls), new Prng(1));
  settle(world, []);
  return world;
}

function remove(world: World, isRecorded = true): void {
  deleteCluster(world, 'background');
  while (world.api.cluster !== undefined || world.api.pods.size > 0) round(world);
  if (isRecorded) return;
  for (const claim of [...world.api.claims.values()]) {
    world.api.update(world.api.claims, {
      ...claim,
      metadata: { ...claim.metadata, annotations: {} },
    });
  }
}

/** Returns whether any member took plain text from peers. */
function playUntilReady(world: World): boolean {
  const { api, etcd } = world;
  const clusterId = etcd.clusterId;
  let wasOpen = false;
  for (let count = 0; count < 30; count++) {
    round(world);
    checkCalls(world);
    wasOpen ||= [...api.pods.keys()].some((name) => takes(world, name, 'peer', 'http'));
  }
  settle(world, []);
  checkCalls(world);
  expect(api.cluster.status.clusterID).toBe(clusterId);
  expect(api.cluster.status.opened).toBeUndefined();
  return wasOpen;
}

it.each([
  [false, false],
  [false, true],
  [true, false],
  [true, true],
])('a cluster with TLS %s returns with TLS %s', (before, after) => {
  const world = running(before);
  remove(world);
  world.api.createCluster(specOf(after), world.nowMs);
  expect(playUntilReady(world)).toBe(!(before && after));
  expect(world.api.cluster.status.encrypted).toEqual(after ? ['client', 'peer'] : undefined);
  for (const { metadata } of world.api.claims.values())
    expect(metadata.annotations[SCHEME_MARKS.peer]).toBe(after ? 'https' : 'http');
});

it('a cluster returns that was deleted between two updates of peer URLs', () => {
  const world = running(false);
  world.api.editSpec(() => specOf(true));
  while (!world.etcd.list.some(({ peerUrls }) => peerUrls[0].startsWith('https'))) round(world);
  remove(world);
  world.api.createCluster(specOf(true), world.nowMs);
  playUntilReady(world);
  expect(world.etcd.list.filter(({ peerUrls }) => peerUrls[0].startsWith('http:'))).toEqual([]);
});

it('volumes without a record start in plain text if the spec has no tls.peer', () => {
  const world = running(false);
  remove(world, false);
  world.api.createCluster({ replicas: 3 }, world.nowMs);
  expect(playUntilReady(world)).toBe(true);
  expect(world.api.cluster.status.encrypted).toEqual(['client']);
});

it('volumes without a record stay closed if the spec has tls.peer', () => {
  const world = running(true);
  remove(world, false);
  world.api.createCluster(specOf(true), world.nowMs);
  expect(playUntilReady(world)).toBe(false);
});
