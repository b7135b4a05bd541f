// Goal: only new clusters count bytes in use by default, and the operator leaves an alarm for a
// full volume to the member. Method: simulated clusters at rest, with one change to what the
// operator sees. A failure means a roll that nobody asked for, or a disk that fills.

import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { defaultQuotaModeOf } from '../../../operator/specs/quota-mode.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

function settled(spec) {
  const world = new World({ replicas: 1, ...spec }, new Prng(1));
  settle(world, []);
  return world;
}

it.each([
  [{}, ['in-use']],
  [{ options: { quotaMode: 'size' } }, []],
  [{ options: { extraArgs: ['--quota-mode=size'] } }, []],
])('a new cluster of %j has the variable %j', (spec, values) => {
  const [pod] = settled(spec).api.pods.values();
  const variables = pod.spec.containers[0].env.filter(({ name }) => name === 'ETCD_QUOTA_MODE');
  expect(variables.map(({ value }) => value)).toEqual(values);
});

it('gives an empty cluster a fitting quota, and its volumes keep the mode', () => {
  const spec = { storage: { size: '1Gi' } };
  const { pods, claims } = settled(spec).observe(0);
  expect(pods[0].spec.containers[0].args).toContain(`--quota-backend-bytes=${2 ** 29}`);
  expect(defaultQuotaModeOf({ spec }, [], claims)).toBe('in-use');
});

it('gives no default to a cluster with data, and keeps one whose status is lost', () => {
  const marked = settled({}).observe(0).pods;
  const old = [{ metadata: {} }];
  expect([
    defaultQuotaModeOf({ spec: {} }, marked),
    defaultQuotaModeOf({ spec: {}, status: { clusterID: '1', defaultQuotaMode: 'in-use' } }, []),
    defaultQuotaModeOf({ spec: {} }, old),
    defaultQuotaModeOf({ spec: {}, status: { clusterID: '1' } }, []),
    defaultQuotaModeOf({ spec: {} }, [], old),
    defaultQuotaModeOf({ spec: { bootstrap: { restore: {} } } }, [], old),
    defaultQuotaModeOf({ spec: { bootstrap: { takeover: {} } } }, []),
  ]).toEqual(['in-use', 'in-use', undefined, undefined, undefined, 'in-use', undefined]);
});

it.each([
  [true, { maintenance: { noSpaceRemedy: true } }, 'VolumeFull', ['compact'], undefined],
  [
    false,
    { maintenance: { noSpaceRemedy: true } },
    'DatabaseQuotaExceeded',
    ['disarmAlarm'],
    undefined,
  ],
  [true, { storage: { size: '8Gi', autoGrow: { limit: '64Gi' } } }, 'VolumeFull', [], '16Gi'],
])('with NOSPACE and a full disk %s, for %j', (isDiskNearlyFull, spec, reason, kinds, size) => {
  const world = settled(spec);
  const seen = structuredClone(world.observe(0));
  const [answer] = seen.statuses.values();
  Object.assign(answer, { hasAlarms: true, isDiskNearlyFull });
  seen.cluster.status.space = { fullSince: new Date(world.nowMs).toISOString() };
  const alarms = [{ memberId: answer.memberId, type: 'NOSPACE' }];
  const { status, actions } = plan({ ...seen, alarms }, world.nowMs);
  const done = actions.map(({ kind, work }) => work?.kind ?? kind);
  expect(findCondition(status.conditions, 'Degraded').reason).toBe(reason);
  expect(findCondition(status.conditions, 'Ready').reason).toBe(reason);
  expect(done.filter((kind) => /compact|disarm/.test(kind))).toEqual(kinds);
  expect(status.grown?.size).toBe(size);
});

it.each([
  ['16Gi', '32Gi'],
  ['8Gi', '16Gi'],
])('right after a growth, a full volume of %s makes the size %s', (storage, size) => {
  const world = settled({ storage: { size: '8Gi', autoGrow: { limit: '64Gi' } } });
  const seen = structuredClone(world.observe(0));
  seen.cluster.status.grown = { size: '16Gi', since: new Date(world.nowMs).toISOString() };
  for (const answer of seen.statuses.values()) answer.isDiskNearlyFull = true;
  for (const claim of seen.claims) claim.status.capacity = { storage };
  expect(plan(seen, world.nowMs).status.grown.size).toBe(size);
});
