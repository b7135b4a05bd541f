// Goal: a volume smaller than etcd's default quota is protected, grown and named when it is full,
// and a running cluster keeps its quota. Method: simulated clusters at rest, with one change to
// what the operator sees. A failure means a disk that fills in silence, or a roll that nobody asked
// for.

import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import { grownSpec } from '../../../operator/api/grown.ts';
import { decodePod } from '../../../operator/kube/decode.ts';
import type { Observed } from '../../../operator/model/observed.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

const MI = 1024 ** 2;

function settled(spec: EtcdClusterSpec): World {
  const world = new World({ replicas: 1, ...spec }, new Prng(1));
  settle(world, []);
  return world;
}

/** As release 0.3.0 made it: Pods without a quota, on a volume of 1Gi. */
function earlier(autoGrow?: { readonly limit: string }): World {
  const world = new World(
    { replicas: 1, storage: { size: '1Gi', ...(autoGrow && { autoGrow }) } },
    new Prng(1),
  );
  const claims = [{ metadata: { name: 'kept' } }];
  const observe = world.observe.bind(world);
  // A claim of any kind marks a cluster as not new, until it has one of its own.
  world.observe = (age) => {
    const seen = observe(age);
    return seen?.claims.length === 0 ? ({ ...seen, claims } as unknown as Observed) : seen;
  };
  settle(world, []);
  expect(quotasOf(world)).toEqual([]);
  return world;
}

function quotasOf({ api }: World): readonly string[] {
  const args = [...api.pods.values()].flatMap(({ spec }) => spec.containers[0].args);
  return args.flatMap((arg) => /^--quota-backend-bytes=(.*)/.exec(arg)?.[1] ?? []);
}

function using(world: World, bytes: number) {
  const seen = structuredClone(world.observe(0)) as Observed;
  for (const answer of seen.statuses.values())
    Object.assign(answer, { dbSizeBytes: bytes, dbInUseBytes: bytes });
  return plan(seen, world.nowMs).status;
}

it.each<[EtcdClusterSpec, string | undefined]>([
  [{ storage: { size: '1Gi' } }, '512Mi'],
  [{ storage: { size: '2560Mi' } }, '1536Mi'],
  [{ storage: { size: '3Gi' } }, undefined],
  [{ storage: { size: '1Gi' }, options: { quotaBackendBytes: '1Gi' } }, '1Gi'],
])('a new cluster of %j has the quota %s', (spec, quota) => {
  const { cluster } = new World(spec, new Prng(1)).observe(0) as Observed;
  expect(grownSpec(cluster).options.quotaBackendBytes).toBe(quota);
});

it('keeps the quota of running members, also when the status is lost', () => {
  for (const world of [settled({ storage: { size: '1Gi' } }), earlier()]) {
    const { api } = world;
    const before = [quotasOf(world), [...api.pods.values()].map(({ metadata }) => metadata.uid)];
    const { status: _, ...restored } = (world.observe(0) as Observed).cluster;
    api.cluster = api.touch(restored);
    settle(world, []);
    expect([quotasOf(world), [...api.pods.values()].map(({ metadata }) => metadata.uid)]).toEqual(
      before,
    );
  }
});

it('raises the default after the volumes, once the database needs it', () => {
  const world = settled({ storage: { size: '1Gi' } });
  expect(using(world, 500 * MI).defaultQuota).toBe('512Mi');
  world.api.editSpec((spec) => ({ ...spec, storage: { size: '8Gi' } }));
  settle(world, []);
  expect(quotasOf(world)).toEqual([`${512 * MI}`]);
  expect(using(world, 500 * MI).defaultQuota).toBe('2Gi');
});

it('grows a volume that fills before its quota, if autoGrow allows', () => {
  const world = earlier({ limit: '16Gi' });
  expect(using(world, 400 * MI).grown).toBeUndefined();
  expect(using(world, 600 * MI).grown).toMatchObject({ size: '2Gi' });
  expect(using(earlier(), 600 * MI).grown).toBeUndefined();
  expect(using(earlier({ limit: '1Gi' }), 600 * MI).grown).toBeUndefined();
});

it('names a full disk and grows it without a quorum, and no other crash', () => {
  const world = earlier({ limit: '16Gi' });
  const after = (message: string) => {
    const seen = world.observe(0) as Observed;
    const container = {
      name: 'etcd',
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 1, message } },
    };
    const pods = seen.pods.map((pod) =>
      decodePod({ ...pod, status: { phase: 'Running', containerStatuses: [container] } }),
    );
    const memberList = { kind: 'unknown', message: 'refused' } as const;
    const { status } = plan({ ...seen, pods, memberList, statuses: new Map() }, world.nowMs);
    const [degraded, available] = ['Degraded', 'Available'].map((type) =>
      findCondition(status.conditions, type),
    );
    return [degraded?.reason, /full/.test(available?.message ?? ''), status.grown?.size];
  };
  expect(after('IO error: No space left on device')).toEqual(['VolumeFull', true, '2Gi']);
  expect(after('permission denied')).toEqual(['MemberUnhealthy', false, undefined]);
});

it('a cluster that adopts volumes keeps the default of etcd, since their data may need it', () => {
  const spec = { replicas: 1, storage: { size: '1Gi' } };
  const earlier = new World(spec, new Prng(1));
  settle(earlier, []);
  const world = new World(spec, new Prng(1));
  const seen = { ...world.observe(0), claims: earlier.observe(0).claims };
  expect(plan(seen, world.nowMs).status.defaultQuota).toBeUndefined();
});
