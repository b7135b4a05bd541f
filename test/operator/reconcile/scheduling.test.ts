// Goal: the planner reads Nodes and the scheduler's messages as Kubernetes means them. A failure
// means a member that waits beside a free node, or is replaced without one.
import { expect, it } from 'vitest';
import { admits, REQUIRED } from '../../../operator/reconcile/view/node-filters.ts';
import { schedulerReportOf } from '../../../operator/reconcile/view/scheduler-report.ts';

it.each([
  [
    '1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict.',
    { cordoned: 1, fitting: 2 },
  ],
  [
    "1 node(s) had untolerated taint {a: 17}, 1 node(s) had untolerated taint {b: }, 1 node(s) didn't match PersistentVolume's node affinity.",
    { tainted: 2, fitting: 1 },
  ],
  [
    '1 Too many pods, 3 Insufficient cpu. preemption: 0/3 nodes are available: 3 Insufficient cpu.',
    { full: 4, fitting: 0 },
  ],
  [
    "1 node(s) were unschedulable, 2 node(s) didn't satisfy plugin(s) [VolumeBinding].",
    { cordoned: 1 },
  ],
  ['1 node(s) were unschedulable.', { cordoned: 1 }],
  ['persistentvolumeclaim "extra" not found.', {}],
])('the scheduler\'s "%s" counts %j', (text, counts) => {
  const status = { problem: `Unschedulable: 0/3 nodes are available: ${text}` };
  expect(schedulerReportOf({ status })).toEqual({
    cordoned: 0,
    tainted: 0,
    full: 0,
    repelled: 0,
    ...counts,
  });
});

const term = (key, operator, ...values) => ({ matchExpressions: [{ key, operator, values }] });

it.each([
  [[term('pool', 'In', 'web', 'etcd')], true],
  [[term('pool', 'NotIn', 'etcd')], false],
  [[term('gpu', 'NotIn', 'yes')], true],
  [[term('gpu', 'Exists')], false],
  [[term('gpu', 'Exists'), term('gpu', 'DoesNotExist')], true],
  [[term('cores', 'Gt', '4')], true],
  [[term('cores', 'Lt', '4')], false],
  [[{ matchFields: term('metadata.name', 'In', 'b').matchExpressions }], false],
])('the node affinity %j admits the node: %s', (nodeSelectorTerms, isAdmitted) => {
  const node = { isReady: true, labels: { pool: 'etcd', cores: '16' } };
  const spec = { affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms } } } };
  expect(admits('a', node, { spec })).toBe(isAdmitted);
});

it.each([
  ['950', 'Gt', '900', true],
  ['900', 'Gt', '900', false],
  ['1000', 'Lt', '900', false],
  ['-1', 'Lt', '0', true],
  ['900', 'Lt', '900', false],
  ['', 'Lt', '900', false],
  ['0950', 'Gt', '900', false],
  ['900', 'Equal', '900', true],
])('a taint of "%s" is tolerated by %s %s: %s', (ofTaint, operator, value, isAdmitted) => {
  const node = { isReady: true, taints: [{ key: 'sla', value: ofTaint, effect: 'NoSchedule' }] };
  const spec = { tolerations: [{ key: 'sla', operator, value }] };
  expect(admits('a', node, { spec })).toBe(isAdmitted);
});
