// Asserts the invariants of README.md that a single plan can break. A failed assertion ends the
// round of that cluster before any action.

import { assert } from '../../../lib/base/assert.ts';
import type { Action, ActionKind } from '../../model/action.ts';
import type { Intent } from '../view/blocker.ts';
import { canStopVoter } from '../view/quorum.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, type MemberView, namesOf, stayingVoters } from '../view/view.ts';
import { exemptionOf, preflight } from './preflight.ts';

const MEMBERSHIP_CHANGES: readonly ActionKind[] = [
  'memberAdd',
  'memberPromote',
  'memberRemove',
  'memberUpdate',
];

export function assertInvariants(view: ClusterView, step: Step, actions: readonly Action[]): void {
  const changes = actions.filter(({ kind }) => MEMBERSHIP_CHANGES.includes(kind)).length;
  assert(changes <= 1, `${changes} membership changes in one plan`);
  assert(changes === 0 || view.list !== undefined, 'a membership change without a member list');
  for (const action of actions) {
    if (action.kind === 'memberRemove') assertRemoval(view, action.memberId);
  }
  if (exemptionOf(view, step) === undefined) assertVotersKept(view, actions);
}

function assertRemoval(view: ClusterView, memberId: string): void {
  const member = view.members.find(({ listed }) => listed?.id === memberId);
  if (member === undefined) return;
  assert(!member.isLeader, `${member.name} is removed while it leads`);
  assertPasses(view, member, 'completeRemoval');
}

function assertVotersKept(view: ClusterView, actions: readonly Action[]): void {
  const deletes = (kind: 'deletePod' | 'deleteClaim', uid: string | undefined): boolean =>
    actions.some((action) => action.kind === kind && action.uid === uid);
  const voters = stayingVoters(view).filter(({ phase }) => phase === 'Voter');
  for (const { name, claim } of voters) {
    assert(
      !deletes('deleteClaim', claim?.metadata.uid),
      `the volume of the voter ${name} is deleted`,
    );
  }
  const stopped = voters.filter(
    ({ isHealthy, isPodReady, pod }) =>
      isHealthy &&
      isPodReady &&
      pod?.status?.phase === 'Running' &&
      deletes('deletePod', pod.metadata.uid),
  );
  assert(stopped.length <= 1, `${namesOf(stopped)} are stopped together`);
  assert(stopped.length === 0 || canStopVoter(view.counts), 'a restart loses the quorum');
  for (const member of stopped) assertPasses(view, member, 'restartLast');
}

function assertPasses(view: ClusterView, member: MemberView, intent: Intent): void {
  const blocker = preflight(view, member, intent);
  assert(blocker === undefined, `${member.name} is stopped despite ${blocker?.kind}`);
}
