// Replaces running Pods that are built from an older spec, one at a time: first for configuration,
// then, after scaling, for a new image. A Pod is stopped only when every voter is healthy, caught
// up and ready, so the first Pod that fails halts the roll. The leader is last, and transfers
// leadership first. Members that are short of space come first, since the new Pod may help them.

import type { ConditionReason } from '../../api/reasons.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { awaitUpgradeBackup } from '../backups/upgrade-backup.ts';
import { awaitSuccessor } from '../checks/pod-dry-run.ts';
import { canRemove } from '../members/removal.ts';
import { scale } from '../members/scale.ts';
import { moveLeader } from '../members/successors.ts';
import { deletePod } from '../objects/pods.ts';
import { isReliable, weakVoters, whyNeeded } from '../view/fitness.ts';
import { isOnCordonedNode } from '../view/node-wait.ts';
import { outcomeOf } from '../view/outcomes.ts';
import { hasOldConfig, hasOldImage, hasOldQuota, isVolumeGoing } from '../view/pod-problems.ts';
import { canStopVoter, quorumOf } from '../view/quorum.ts';
import type { Step } from '../view/step.ts';
import { needsNewMember } from '../view/surge.ts';
import { type ClusterView, type MemberView, stayingVoters } from '../view/view.ts';

/** Begins the message of a roll whose members are all healthy, but must not be stopped. */
export const ROLL_WAITS = 'the roll waits';

/** The smallest cluster that keeps its quorum while one voter is stopped. */
const VOTERS_TO_HIDE_A_STOP = 3;

export function rollConfiguration(view: ClusterView): Step | undefined {
  return roll(view, hasOldConfig, 'RollingConfiguration');
}

export function upgrade(view: ClusterView): Step | undefined {
  return roll(view, hasOldImage, 'Upgrading');
}

export function roll(
  view: ClusterView,
  isOld: (view: ClusterView, member: MemberView) => boolean,
  reason: ConditionReason,
): Step | undefined {
  if (view.clusterId === undefined || view.spec.storage.medium !== 'Disk') return undefined;
  const voters = stayingVoters(view);
  // Skip members that will be replaced: their successors get the new spec (surge.ts).
  const old = voters.filter((member) => isOld(view, member) && !needsNewMember(view, member));
  if (old.length === 0 || growsFirst(view, voters)) return undefined;
  const held = whyHeld(view, voters);
  if (held !== undefined) {
    return { actions: [], reason: 'WaitingForHealth', message: held, isMoving: false };
  }
  const free = stoppable(view, old);
  const victim = free.find((it) => !isReliable(it)) ?? free.find((it) => !it.isLeader) ?? free[0];
  if (victim === undefined) return awaitKept(view, old);
  if (victim?.pod === undefined) return undefined;
  if (isVolumeGoing(victim) && !canRemove(view, victim)) {
    const message = `the volume of ${victim.name} is being deleted, and will be lost with its Pod`;
    return { actions: [], reason: 'VolumeTerminating', message, isMoving: false };
  }
  const saving = hasOldImage(view, victim) ? awaitUpgradeBackup(view) : undefined;
  if (saving !== undefined) return saving;
  const refused = awaitSuccessor(view, victim, reason);
  if (refused !== undefined) return refused;
  const left = `${old.length} of ${voters.length} left`;
  if (victim.isLeader && voters.length > 1) {
    const handOver = moveLeader(view, victim, reason);
    if (handOver !== undefined) return handOver;
  }
  const stop = deletePod(victim.pod, `spec has changed, ${left}`, normal);
  const message = `replacing the Pod of ${victim.name}, ${left}`;
  if (reason !== 'Upgrading' || voters.length === 1) return { actions: [stop], reason, message };
  // The actions share a chain, so the Pod is not deleted if the comparison fails.
  const actions = [COMPARISON, stop];
  const difference = outcomeOf(view.observed.outcomes, COMPARISON)?.refusal?.message;
  return difference === undefined
    ? { actions, reason, message }
    : { actions, reason: 'UpgradeHalted', message: difference, isMoving: false };
}

/** The outdated members that may be stopped now. */
function stoppable(view: ClusterView, old: readonly MemberView[]): readonly MemberView[] {
  const free = old.filter((member) => whyKept(view, member) === undefined);
  if (free.length > 0 || view.counts.voters < VOTERS_TO_HIDE_A_STOP) return free;
  // NOSPACE lasts until all members have the new quota, so those on cordoned nodes follow last.
  return isAtQuota(view) ? old.filter((member) => hasOldQuota(view, member)) : [];
}

/** True if the database is at its quota. Writes are refused already, and a roll may raise it. */
function isAtQuota(view: ClusterView): boolean {
  const { counts, observed } = view;
  const hasSpace = counts.healthy - weakVoters(view).length >= quorumOf(counts.voters);
  return hasSpace && observed.alarms?.some(({ type }) => type === 'NOSPACE') === true;
}

/** Why stopping this member would cost more than a restart; undefined if it would not. */
function whyKept(view: ClusterView, member: MemberView): string | undefined {
  const { counts } = view;
  if (isOnCordonedNode(view, member)) {
    const node = member.pod?.spec.nodeName;
    return `the volume of ${member.name} may be bound to the cordoned node ${node}: uncordon or drain it, or delete the Pod if its volume can move`;
  }
  if (isAtQuota(view) || counts.voters < VOTERS_TO_HIDE_A_STOP) return undefined;
  return whyNeeded(view, member, counts.voters);
}

/** Reports that no outdated member can be stopped. Scaling continues, and may end the wait. */
function awaitKept(view: ClusterView, old: readonly MemberView[]): Step {
  const message = `${ROLL_WAITS}: ${old.map((member) => whyKept(view, member)).join('; ')}`;
  return scale(view) ?? { actions: [], reason: 'WaitingForHealth', message, isMoving: false };
}

/** Detects a version that writes different data after the first member rather than the last. */
const COMPARISON: Action = {
  kind: 'maintain',
  work: { kind: 'compare' },
  event: normal('DataCompared', 'compared the data of the members'),
  refusal: warning('UpgradeHalted', 'no further Pod is replaced'),
};

/**
 * One or two voters lose the quorum during a restart. If the spec asks for three or more, scale out
 * before rolling.
 */
function growsFirst({ spec }: ClusterView, voters: readonly MemberView[]): boolean {
  return voters.length < VOTERS_TO_HIDE_A_STOP && spec.replicas >= VOTERS_TO_HIDE_A_STOP;
}

/** A roll waits if it would lose the quorum, or if a member is already unavailable. */
function whyHeld({ counts, list }: ClusterView, voters: readonly MemberView[]): string | undefined {
  if (list === undefined) return 'the member list cannot be read';
  const away = voters.filter(
    (member) =>
      !member.isHealthy ||
      !member.isPodReady ||
      !member.isCaughtUp ||
      member.pod?.metadata.deletionTimestamp !== undefined,
  );
  if (away.length > 0) return `waiting for ${away.map(({ name }) => name).join(', ')}`;
  if (!canStopVoter(counts) || counts.healthy < counts.voters) {
    return `${counts.healthy} of ${counts.voters} voters are healthy`;
  }
  return undefined;
}
