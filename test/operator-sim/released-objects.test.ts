// Goal: this operator carries on a cluster that a released one made. Method: the fixtures have the
// objects that each release's planner wrote for three members in this model, with seed 1. They take
// the place of today's, and the cluster settles. A failure means members or volumes that an
// upgrade of the operator would replace.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { RELEASE } from '../../lib/base/release.ts';
import { ANNOTATION_CONFIG_HASH } from '../../operator/api/labels.ts';
import { releasedResources } from '../support/format-fixtures.ts';
import { settle } from './history.ts';
import { World } from './world.ts';

const KINDS = ['members', 'pods', 'claims', 'services'] as const;

/** With the names and UIDs that the model knows its nodes and disks by: they depend on counters. */
function objectsFor({ api }: World, text: string) {
  const renamed = new Map<string, string | undefined>();
  for (const kind of ['members', 'pods', 'claims'] as const) {
    for (const [index, { metadata }] of [...api[kind].values()].entries()) {
      const old = JSON.parse(text).running[kind][index].metadata;
      renamed.set(old.uid, metadata.uid).set(old.name, metadata.name);
    }
  }
  return JSON.parse(text.replace(/uid-\d+|main-\w{5}\b/g, (old) => renamed.get(old) ?? old))
    .running;
}

function worldWith(text: string) {
  // The data of those clusters has no users.
  const world = new World({ replicas: 3, auth: { enabled: false } }, new Prng(1));
  settle(world, []);
  const { api } = world;
  const running = objectsFor(world, text);
  api.cluster = running.cluster;
  for (const kind of KINDS) {
    for (const object of running[kind]) api[kind].set(object.metadata.name, object);
  }
  return { world, api, running };
}

it.each(releasedResources())(
  '%s: keeps members, volumes and ID, and rolls to this release',
  (_, text) => {
    const { world, api, running } = worldWith(text);
    const identities = () =>
      [...api.members.values(), ...api.claims.values()].map(({ metadata }) => metadata.uid);
    const before = identities();
    settle(world, []);
    expect(identities()).toEqual(before);
    const { clusterID, conditions, members } = api.cluster?.status ?? {};
    expect(clusterID).toBe(running.cluster.status.clusterID);
    expect(conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True');
    expect(members?.map(({ image }) => image?.split(':')[1])).toEqual(Array(3).fill(`v${RELEASE}`));
  },
);

/** The hashes that the planner of 0.8.0 gives the Pods of its fixture. */
const [ENDING, NOT_ENDING] = ['692fc61c166970f4', '53a7903072ad044f'];

it.each([ENDING, NOT_ENDING])('0.8.0: the configuration %s is kept', (hash) => {
  const text = new Map(releasedResources()).get('0.8.0');
  const { world, api } = worldWith(text.replaceAll(ENDING, hash));
  settle(world, []);
  const hashes = [...api.pods.values()].map(
    (it) => it.metadata.annotations[ANNOTATION_CONFIG_HASH],
  );
  expect(hashes).toEqual([hash, hash, hash]);
});

it('0.8.0: members that are pinned to 0.7.0 get the variable that ends revoked streams', () => {
  const text = new Map(releasedResources()).get('0.8.0');
  const { world, api } = worldWith(text.replaceAll(ENDING, NOT_ENDING));
  api.editSpec((spec) => ({ ...spec, image: { tag: 'v0.7.0' } }));
  settle(world, []);
  const has = [...api.pods.values()].map(({ spec }) =>
    spec.containers[0].env.some(({ name }) => name === 'ETCD_AUTH_END_REVOKED_STREAMS'),
  );
  expect(has).toEqual([true, true, true]);
});
