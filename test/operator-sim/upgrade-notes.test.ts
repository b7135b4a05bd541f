// Goal: etcd's own image is upgraded only by steps that etcd's upgrade notes allow. Method: the
// planner in the model, where a Pod is lost while an upgrade is refused. A failure means an upgrade
// that etcd documents as unsafe.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { ANNOTATION_ALLOW_UPGRADE } from '../../operator/api/labels.ts';
import { settle } from './history.ts';
import { World } from './world.ts';

const repository = 'gcr.io/etcd-development/etcd';

function running(version: string, spec: EtcdClusterSpec = {}): World {
  const world = new World({ replicas: 3, version, image: { repository }, ...spec }, new Prng(1));
  settle(world, []);
  return world;
}

function change(world: World, edit: EtcdClusterSpec): readonly string[] {
  world.api.editSpec((spec) => ({ ...spec, ...edit }));
  for (const pod of [...world.api.pods.values()].slice(0, 1)) world.finishPod(pod);
  settle(world, []);
  return [...new Set([...world.etcd.processes.values()].map(({ version }) => version))];
}

it.each<readonly [string, EtcdClusterSpec, string]>([
  ['3.5.16', { version: '3.6.5' }, 'requires 3.5.32 or later'],
  ['3.5.31', { version: '3.6.5' }, 'requires 3.5.32 or later'],
  ['3.6.10', { version: '3.7.1' }, 'requires 3.6.11 or later'],
  ['3.5.16', { image: { repository, tag: 'v3.6.5' } }, 'requires 3.5.32 or later'],
  ['3.5.32', { image: { repository, tag: 'v3.7.1' } }, 'more than one minor'],
  ['3.5.32', { version: '3.6.5', options: { extraArgs: ['--enable-v2'] } }, 'no --enable-v2'],
])('from %s, %j is refused', (from, edit, why) => {
  const world = running(from);
  expect(change(world, edit)).toEqual([from]);
  expect(findCondition(world.api.cluster?.status?.conditions, 'Progressing')).toMatchObject({
    reason: 'VersionSkew',
    message: expect.stringContaining(why),
  });
});

it('the steps of the notes lead from 3.5 to 3.7', () => {
  const world = running('3.5.16');
  for (const version of ['3.5.32', '3.6.5', '3.6.11', '3.7.1']) {
    expect(change(world, { version })).toEqual([version]);
  }
});

it('the notes do not hold for our image, nor for a version that is allowed', () => {
  expect(change(running('3.6.5'), { version: '3.7.1', image: {} })).toEqual(['3.7.1']);
  const world = running('3.5.21');
  const { api } = world;
  if (api.cluster === undefined) throw new Error('there is no cluster');
  const annotations = { [ANNOTATION_ALLOW_UPGRADE]: '3.6.5' };
  api.cluster = { ...api.cluster, metadata: { ...api.cluster.metadata, annotations } };
  expect(change(world, { version: '3.6.5' })).toEqual(['3.6.5']);
});
