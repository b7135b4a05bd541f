// The charts and the manual promise the oldest Kubernetes that `test:slow -- kubernetes oldest`
// tests. A failure means that a user is promised a version which may refuse the definitions.
import { load } from 'js-yaml';
import { expect, it } from 'vitest';
import { read } from '../docs/blocks.ts';
import { minorOf, OLDEST_KUBERNETES } from '../kubernetes/assets.ts';

const FLOOR = `1.${minorOf(OLDEST_KUBERNETES)}`;

it.each(['etcd-ts-operator', 'etcd-ts-cluster'])('the chart %s requires it', (chart) => {
  expect(load(read(`charts/${chart}/Chart.yaml`))).toMatchObject({ kubeVersion: `>=${FLOOR}.0-0` });
});

it('the manual names it', () => {
  expect(read('docs/operator/install.md')).toContain(`needs Kubernetes ${FLOOR} or later`);
});
