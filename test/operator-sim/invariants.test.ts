// Goal: a plan that stops a voter without the preflight is never executed. Method: planted actions
// on a settled cluster. A failure means that such a bug in a concern would reach a real cluster.
import { expect, it } from 'vitest';
import { resolveSpec } from '../../operator/api/defaults.ts';
import { assertInvariants } from '../../operator/reconcile/checks/invariants.ts';
import { buildView } from '../../operator/reconcile/view/view.ts';
import { clusterContext } from '../../operator/specs/context.ts';
import { Trial } from './outcomes/trial.ts';

const { world } = new Trial(['local']);
world.cordoned.add('node2');
const seen = world.observe(0);
const context = clusterContext(
  seen.cluster,
  resolveSpec(seen.cluster.spec),
  '3.7.1',
  'cluster.local',
);
const view = buildView(seen, context, world.nowMs);
const on = (node) => view.members.find(({ pod }) => pod.spec.nodeName === node);
const stop = (node) => ({ kind: 'deletePod', uid: on(node).pod.metadata.uid });

it.each([
  ['stopped together', [stop('node0'), stop('node1')]],
  ['despite closedNode', [stop('node2')]],
  ['the volume of the voter', [{ kind: 'deleteClaim', uid: on('node0').claim.metadata.uid }]],
  ['while it leads', [{ kind: 'memberRemove', memberId: view.leader.listed.id }]],
  ['2 membership changes', [{ kind: 'memberAdd' }, { kind: 'memberPromote' }]],
])('a plan fails with "%s"', (message, actions) => {
  expect(() => assertInvariants(view, { reason: 'Upgrading' }, actions)).toThrow(message);
});

it('a recovery may stop all voters', () => {
  const actions = ['node0', 'node1', 'node2'].map(stop);
  expect(() => assertInvariants(view, { reason: 'RecoveringQuorum' }, actions)).not.toThrow();
});
