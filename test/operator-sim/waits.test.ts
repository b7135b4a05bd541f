// Goal: no wait of the operator holds back the user's own remedy, and its reports are true. Method:
// a simulated cluster is put into each state. A failure means an outage that is longer than its
// cause, or a status that misleads.
import { expect, it } from 'vitest';
import { must } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { formatTime } from '../../operator/api/time.ts';
import { type Plan, plan } from '../../operator/reconcile/plan.ts';
import { whyNotGrown } from '../../operator/reconcile/storage/volume-expansion.ts';
import { reconcile, settle } from './history.ts';
import { World } from './world.ts';

function running(spec: EtcdClusterSpec = {}): World {
  const maintenance = { noSpaceRemedy: true };
  const world = new World({ replicas: 3, version: '3.7.0', maintenance, ...spec }, new Prng(1));
  world.startChance = 1;
  settle(world, []);
  return world;
}

function pass(world: World, seconds: number, change?: EtcdClusterSpec): Plan['actions'] {
  if (change !== undefined) world.api.editSpec((spec) => ({ ...spec, ...change }));
  return Array.from({ length: seconds / 3 }).flatMap(() => {
    world.pass(3_000);
    return (
      reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 })?.actions ?? []
    );
  });
}

/** Its first defragmentation had no effect. */
function stillFull(): World {
  const world = running();
  world.space.defragment = () => {};
  world.space.fill(world.etcd);
  pass(world, 21);
  expect(world.api.cluster?.status?.space?.defragmenting).toBeDefined();
  return world;
}

it('a larger quota does not wait for a defragmentation', () => {
  const world = stillFull();
  pass(world, 150, { options: { quotaBackendBytes: '4Gi' } });
  expect(world.space.alarms.size).toBe(0);
});

it('a defragmentation that failed is repeated within a minute', () => {
  const world = stillFull();
  Reflect.deleteProperty(world.space, 'defragment');
  pass(world, 90);
  expect(world.space.alarms.size).toBe(0);
});

it('a full database does not wait for volumes that cannot grow', () => {
  const world = running({ storage: { size: '4Gi', autoGrow: { limit: '32Gi' } } });
  world.refused.add('growClaim');
  world.space.fill(world.etcd);
  pass(world, 120);
  expect(world.space.alarms.size).toBe(0);
});

it('a corrected spec ends the pause after failed learners', () => {
  const world = running({ replicas: 1 });
  const cluster = must(world.api.cluster, 'a cluster');
  const status = { ...cluster.status, joinFailures: 6, lastJoinFailure: formatTime(world.nowMs) };
  world.api.cluster = world.api.touch({ ...cluster, status });
  pass(world, 90, { replicas: 2 });
  expect(world.etcd.list).toHaveLength(2);
});

it.each([1, 0])('scaling in to %i records no Warning', (replicas) => {
  const events = pass(running(), 120, { replicas }).map(({ event }) => event);
  expect(events.map(({ reason }) => reason)).toContain('PodDeleted');
  expect(events.filter(({ type }) => type !== 'Normal')).toEqual([]);
});

it('Ready waits until the Service can have endpoints', () => {
  const world = running({ replicas: 1 });
  const seen = must(world.observe(0), 'a cluster');
  const pods = seen.pods.map((pod) => ({
    ...pod,
    status: { phase: 'Running', ready: false } as const,
  }));
  const { conditions } = plan({ ...seen, pods }, world.nowMs).status;
  expect(findCondition(conditions, 'Ready')).toMatchObject({
    status: 'False',
    reason: 'MembersNotReady',
  });
});

it('only the true conditions of a claim are printed', () => {
  const conditions = [
    { type: 'Unused', status: 'False' },
    { type: 'Resizing', status: 'True' },
  ];
  const claim = {
    spec: { resources: { requests: { storage: '2Gi' } } },
    status: { capacity: { storage: '1Gi' }, conditions },
  };
  expect(whyNotGrown({ name: 'm', phase: 'Voter', claim } as never)).toBe(
    'm (1Gi of 2Gi, Resizing)',
  );
});

it.each([3, 0])('a refused dry run is not reported once %i replicas need no Pod', (replicas) => {
  const world = running();
  const applied = (): unknown =>
    findCondition(world.api.cluster?.status?.conditions, 'Applied')?.reason;
  world.refused.add('createPod');
  pass(world, 30, { replicas: 4 });
  expect(applied()).toBe('PodRefused');
  world.refused.clear();
  pass(world, 120, { replicas });
  expect(applied()).toBe('AllApplied');
});

it('a halted roll names the remedy for a wiped disk, and goes on after it', () => {
  const world = running();
  const { api, etcd } = world;
  const rolled = () => etcd.healthyVoters().find(({ version }) => version === '3.7.1');
  for (let round = 0; round < 20 && rolled() === undefined; round++) {
    pass(world, 3, { version: '3.7.1' });
  }
  const { name } = must(rolled(), 'rolled member');
  world.stopProcess(name);
  etcd.volumes.delete(must(world.volumeOf(must(api.pods.get(name), 'Pod')), 'volume'));
  pass(world, 600);
  expect(findCondition(api.cluster?.status?.conditions, 'Progressing')).toMatchObject({
    reason: 'RollHalted',
    message: expect.stringContaining(`kubectl delete etcdmember ${name} -n db`),
  });
  settle(world, []);
  expect(etcd.healthyVoters().map(({ version }) => version)).toEqual(['3.7.1', '3.7.1', '3.7.1']);
});

it.each([
  [{}, false],
  [{ replacement: { unhealthyAfter: '1h' } }, true],
])('with %j, a member without claim and Pod is kept for two minutes: %s', (spec, isKept) => {
  const world = new World({ replicas: 3, ...spec }, new Prng(1));
  settle(world, []);
  const [, pod] = world.api.pods.values();
  const { name } = pod.metadata;
  world.finishPod(pod);
  world.api.claims.delete(`data-${name}`);
  for (let round = 0; round < 12; round++) {
    world.pass(10_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  }
  expect(world.api.members.has(name)).toBe(isKept);
});
