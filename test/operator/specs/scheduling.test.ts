// Goal: members keep apart whatever else a user asks of the scheduler, and running Pods are not
// restarted for that. Method: build Pods and look at their terms. A failure means a quorum on one
// node, or an upgrade of the operator that rolls clusters.
import { expect, it } from 'vitest';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import type { ClusterContext } from '../../../operator/specs/context.ts';
import { buildPod, configHash } from '../../../operator/specs/pod.ts';

type PodPart = NonNullable<EtcdClusterSpec['pod']>;

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';
const nodeAffinity = { [REQUIRED]: { nodeSelectorTerms: [] } };
const byNode = { topologyKey: 'kubernetes.io/hostname' };

function context(pod: PodPart): ClusterContext {
  const spec = resolveSpec({ pod });
  const names = { name: 'main', namespace: 'db', uid: 'u1', clusterDomain: 'example.org' };
  return { ...names, spec, targetVersion: spec.version, encrypted: [], opened: [] };
}

function specOf(pod: PodPart, outgoing: readonly string[] = []) {
  const place = { cluster: 'main', namespace: 'db', member: 'main-aaaaa' };
  return buildPod(context(pod), { place, role: 'none', initialCluster: {}, outgoing }).spec;
}

it("a user's affinity adds to the default", () => {
  const own = { weight: 5, podAffinityTerm: { topologyKey: 'rack' } };
  const affinity = { nodeAffinity, podAntiAffinity: { [PREFERRED]: [own] } };
  expect(specOf({ affinity }).affinity).toMatchObject({
    nodeAffinity,
    podAntiAffinity: { [PREFERRED]: [own, { weight: 100, podAffinityTerm: byNode }] },
  });
  expect(specOf({ affinity, antiAffinity: 'None' }).affinity).toEqual(affinity);
});

it('Pods that were built without it keep their fingerprint', () => {
  expect(configHash(context({ affinity: { nodeAffinity } }))).toBe('6cc354f795613e13');
  expect(configHash(context({ antiAffinity: 'Preferred' }))).toBe(configHash(context({})));
});

it.each([{}, { affinity: { nodeAffinity } }])('Required is a hard term, and rolls: %j', (pod) => {
  const hard = { ...pod, antiAffinity: 'Required' } as const;
  expect(specOf(hard).affinity).toMatchObject({ podAntiAffinity: { [REQUIRED]: [byNode] } });
  expect(configHash(context(hard))).not.toBe(configHash(context(pod)));
});

it('a new member is spread among those that stay', () => {
  const values = ['main-bbbbb'];
  const labelSelector = {
    matchExpressions: [{ key: 'etcd-ts.io/member', operator: 'NotIn', values }],
  };
  expect(specOf({}, values)).toMatchObject({
    topologySpreadConstraints: [{ labelSelector }],
    affinity: { podAntiAffinity: { [PREFERRED]: [{ podAffinityTerm: { labelSelector } }] } },
  });
});
