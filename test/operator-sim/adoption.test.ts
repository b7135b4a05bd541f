// Goal: a cluster that an older operator made gets Services that select by its UID, without a
// restart and without a moment in which they select nobody; and one that a backup tool restored is
// adopted as it runs. Method: the marks are taken off a cluster in the model. A failure means
// interrupted clients, or an empty cluster beside the restored one.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { ANNOTATION_APPLIED_HASH, LABEL_CLUSTER_UID } from '../../operator/api/labels.ts';
import type { StringMap } from '../../operator/api/meta.ts';
import { reconcile, settle } from './history.ts';
import { restoreObjects } from './restored-objects.ts';
import { AUTH_SPEC } from './users.ts';
import { World } from './world.ts';

function without(labels: StringMap = {}): StringMap {
  const { [LABEL_CLUSTER_UID]: _, ...rest } = labels;
  return rest;
}

function uidsOf({ api }: World): readonly unknown[] {
  return [...api.pods.values()].map(({ metadata }) => metadata.uid);
}

it('Pods are labelled as they run, and Services follow', () => {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
  settle(world, []);
  const { api } = world;
  for (const pod of [...api.pods.values()]) {
    const labels = without(pod.metadata.labels);
    api.update(api.pods, { ...pod, metadata: { ...pod.metadata, labels } });
  }
  for (const { metadata, spec, ...rest } of [...api.services.values()]) {
    const older = { ...metadata, annotations: { [ANNOTATION_APPLIED_HASH]: 'older' } };
    const selector = without(spec.selector);
    api.update(api.services, { ...rest, metadata: older, spec: { ...spec, selector } });
  }
  const uids = uidsOf(world);
  world.refused.add('patchPod');
  for (let round = 0; round < 10; round++) {
    if (round === 5) world.refused.clear();
    world.pass(10_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
    for (const { spec } of api.services.values()) {
      for (const { metadata } of api.pods.values()) {
        expect(metadata.labels).toMatchObject(spec.selector);
      }
    }
  }
  const selectors = [...api.services.values()].map(({ spec }) => spec.selector[LABEL_CLUSTER_UID]);
  expect(selectors).toEqual([api.cluster?.metadata.uid, api.cluster?.metadata.uid]);
  expect(uidsOf(world)).toEqual(uids);
});

it.each([1, 2, 3, 4, 5, 6])('restored objects are adopted while operators die: seed %i', (seed) => {
  const prng = new Prng(seed);
  const tls = { client: { auto: true }, peer: { auto: true } };
  const world = new World({ replicas: 3, version: '3.7.0', tls, ...AUTH_SPEC }, prng);
  settle(world, []);
  const { clusterId, list } = world.etcd;
  const ids = list.map(({ id }) => id);
  restoreObjects(world, ['claims', 'pods', ...(seed % 2 === 0 ? ['members'] : [])]);
  const uids = uidsOf(world);
  for (let round = 0; round < 20; round++) {
    world.pass(1_000);
    const interference = { failureChance: 0.2, diesAfter: prng.below(8) };
    reconcile(world, [], { interference, ageRounds: round < 4 ? 0 : prng.below(3) });
  }
  settle(world, []);
  expect(world.api.cluster?.status?.clusterID).toBe(clusterId);
  expect(list.map(({ id }) => id)).toEqual(ids);
  expect(uidsOf(world)).toEqual(uids);
});
