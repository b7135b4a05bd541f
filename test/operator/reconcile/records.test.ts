// Goal: a member is given up for the time it was silent, and for no other. Method: the planner over
// a cluster of the model, changed by hand. A failure deletes the volume of a member that was only
// started again.
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { formatTime } from '../../../operator/api/time.ts';
import type { Observed } from '../../../operator/model/observed.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { FOREIGN_CLUSTER_ID, World } from '../../operator-sim/world.ts';

/** The last member was silent an hour ago, and answers for another cluster now. */
function withStranger(world: World): Observed {
  const seen = world.observe(0);
  const member = seen?.members.at(-1);
  if (seen === undefined || member === undefined) throw new Error('there is no member');
  const { name } = member.metadata;
  const unhealthySince = formatTime(world.nowMs - 3_600_000);
  const answer = seen.statuses.get(name);
  if (answer?.kind !== 'answered') throw new Error(`${name} does not answer`);
  return {
    ...seen,
    members: [
      ...seen.members.slice(0, -1),
      { ...member, status: { ...member.status, unhealthySince } },
    ],
    pods: seen.pods.map((pod) =>
      pod.metadata.name === name ? { ...pod, status: { phase: 'Running', ready: false } } : pod,
    ),
    statuses: new Map([
      ...seen.statuses,
      [name, { ...answer, clusterId: FOREIGN_CLUSTER_ID, leaderId: answer.memberId }],
    ]),
  };
}

it('the time of a member begins anew when it has answered for another cluster', () => {
  const world = new World({ replicas: 3, version: '3.7.0' }, new Prng(1));
  world.startChance = 1;
  settle(world, []);
  const { actions } = plan(withStranger(world), world.nowMs);
  const records = actions.flatMap((action) =>
    action.kind === 'patchMember' ? [action.status.unhealthySince] : [],
  );
  expect(records).toEqual([undefined]);
});
