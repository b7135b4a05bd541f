// Goal: a quota that is full of the Pod to be replaced does not stop a roll, and one that the new
// Pod does not fit does. Method: refusals in the words of the API server. A failure is a cluster
// that can never be rolled, or a member that does not come back.
import { expect, it } from 'vitest';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { Pod } from '../../../operator/api/kube-objects.ts';
import { fitsInstead } from '../../../operator/reconcile/view/pod-quota.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { buildPod } from '../../../operator/specs/pod.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';

function podWith(memory: string, cpu = '500m'): Pod {
  const resources = { requests: { memory, cpu }, limits: { memory } };
  const cluster = exampleCluster({ resources });
  const context = clusterContext(cluster, resolveSpec(cluster.spec), '3.7.1', 'cluster.local');
  const place = { cluster: 'main', namespace: 'db', member: 'main-a' };
  return buildPod(context, { place, role: 'voter', initialCluster: {} });
}

const PREFIX = 'pods "main-a-check" is forbidden: exceeded quota: team, requested:';

it.each([
  ['a place for a Pod', 'pods=1, used: pods=3, limited: pods=3', true],
  ['no place although the old Pod goes', 'pods=1, used: pods=5, limited: pods=3', false],
  [
    'the same memory',
    'requests.memory=1Gi, used: requests.memory=3Gi, limited: requests.memory=3Gi',
    true,
  ],
  [
    'more memory than the old Pod frees',
    'requests.memory=2Gi, used: requests.memory=3Gi, limited: requests.memory=3Gi',
    false,
  ],
  ['processors', 'cpu=500m,pods=1, used: cpu=1500m,pods=3, limited: cpu=1500m,pods=3', true],
  [
    'a part that does not fit',
    'cpu=2,pods=1, used: cpu=1500m,pods=3, limited: cpu=1500m,pods=3',
    false,
  ],
])('%s', (_name, text, isEnough) => {
  expect(fitsInstead(`${PREFIX} ${text}`, podWith('1Gi'))).toBe(isEnough);
});

it('other refusals are not cured by deleting a Pod', () => {
  expect(fitsInstead('violates PodSecurity "restricted:latest"', podWith('1Gi'))).toBe(false);
});
