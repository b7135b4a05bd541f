// Repairs an unhealthy voter, before any scaling: recreates its Pod if that is built from an older
// spec, and replaces the member after replacement.unhealthyAfter. With three members, removal comes
// before addition: four with one down tolerate no more failures than three with one down.

import { formatDuration, formatTime, parseTime } from '../../api/time.ts';
import { normal, warning } from '../../model/action.ts';
import { heldImage } from '../backups/upgrade-backup.ts';
import { blockedStep } from '../checks/blocked-step.ts';
import { awaitSuccessor } from '../checks/pod-dry-run.ts';
import { preflight } from '../checks/preflight.ts';
import { deletePod } from '../objects/pods.ts';
import { nodeWaitOf } from '../view/node-wait.ts';
import {
  hasImageProblem,
  hasOldConfig,
  hasOldPod,
  hasOldRestore,
  isOutOfMemory,
  isStarting,
  isWaiting,
  withSymptom,
} from '../view/pod-problems.ts';
import { replacementDueMs } from '../view/replacement-timer.ts';
import { changePhase, type Step, withoutMarks } from '../view/step.ts';
import { holdsRoll } from '../view/unproven-version.ts';
import { type ClusterView, isLeaving, type MemberView, stayingVoters } from '../view/view.ts';
import { haltRoll, hasFailedRoll } from './failed-roll.ts';

/** Recreates an outdated Pod that is not serving, with or without a quorum. */
export function recreateBrokenPod(view: ClusterView): Step | undefined {
  const broken = view.members.find(
    (member) =>
      member.pod !== undefined &&
      member.pod.metadata.deletionTimestamp === undefined &&
      member.object.status?.removed !== true &&
      !member.isVolumeLost &&
      !member.isNodeLost &&
      (view.spec.storage.medium === 'Disk' || !member.isBooted) &&
      !member.isPodReady &&
      member.answer === undefined &&
      !isStarting(view, member) &&
      (isWaiting(member) ||
        (view.list !== undefined && member.object.status?.unhealthySince !== undefined)) &&
      (hasOldRestore(view, member) ||
        (heldImage(view, member) === undefined
          ? hasOldPod(view, member)
          : hasOldConfig(view, member))),
  );
  if (broken?.pod === undefined) return undefined;
  const refused = awaitSuccessor(view, broken, 'Repairing');
  // Leave the Pod broken and continue with other work. applied.ts reports the refusal.
  if (refused?.actions.length === 0) return undefined;
  if (refused !== undefined) return refused;
  const fresh = withoutMarks(broken);
  const event = normal('PhaseChanged', `reset the unhealthy timer of ${broken.name}`);
  return {
    actions: [
      // The new spec may fix the member, so reset its unhealthy timer.
      ...(broken.object.status?.unhealthySince === undefined || isLeaving(broken)
        ? []
        : [changePhase(view, fresh, { phase: broken.phase }, event)]),
      deletePod(broken.pod, 'it is not running, and spec has changed since it was created'),
    ],
    reason: 'Repairing',
    message: `replacing the Pod of ${broken.name}`,
  };
}

export function replaceUnhealthy(view: ClusterView): Step | undefined {
  // Whether the others have a quorum is known from a live member list only.
  if (view.list === undefined || view.clusterId === undefined) return undefined;
  if (view.observed.joinObstacle !== undefined) return waitForUnhealthy(view);
  const candidates = stayingVoters(view).filter(
    (member) => isReplaceable(view, member) && replacementDueMs(view, member) <= view.nowMs,
  );
  const [victim] = candidates.sort((a, b) => rank(a) - rank(b));
  if (victim === undefined) return waitForUnhealthy(view);
  const blocker = preflight(view, victim, 'replace');
  if (blocker !== undefined) return blockedStep(view, blocker);
  const event = warning(
    'PhaseChanged',
    `replacing ${victim.name}: ${replacementReason(view, victim)}`,
  );
  const change = { phase: 'Replacing', leaveReason: 'Unhealthy' } as const;
  return {
    actions: [changePhase(view, victim, change, event)],
    reason: 'Replacing',
    message: `replacing ${victim.name}: ${replacementReason(view, victim)}`,
  };
}

/** True if a new member could do better, once this one's time is up. */
function isReplaceable(view: ClusterView, member: MemberView): boolean {
  if (member.isHealthy || member.isPodReady || member.isForeign) return false;
  if (holdsRoll(view, member)) return false;
  const isSpared =
    hasImageProblem(view, member) || isOutOfMemory(member) || isStarting(view, member);
  return member.isVolumeLost || !isSpared;
}

/**
 * Members that lost their volume come first, since they cannot recover; then the longest unhealthy.
 */
function rank({ isVolumeLost, object }: MemberView): number {
  return isVolumeLost ? 0 : (parseTime(object.status?.unhealthySince) ?? 0);
}

function replacementReason({ nowMs }: ClusterView, { isVolumeLost, object }: MemberView): string {
  const since = parseTime(object.status?.unhealthySince) ?? nowMs;
  const forText = `unhealthy for ${formatDuration(nowMs - since)}`;
  return isVolumeLost ? `its volume is lost, ${forText}` : forText;
}

/** Until it is replaced, an unhealthy voter blocks learners, rolls and scaling. */
function waitForUnhealthy(view: ClusterView): Step | undefined {
  const sick = stayingVoters(view).filter((member) => !member.isHealthy);
  const [first] = sick;
  if (first === undefined) return undefined;
  // Do not block the promotion of an existing learner, or a scale-in, which may remove the
  // unhealthy member.
  if (view.members.some(({ listed }) => listed?.isLearner === true)) return undefined;
  if (stayingVoters(view).length > view.spec.replicas) return undefined;
  const names = sick.map((member) => withSymptom(view, member)).join(', ');
  if (hasImageProblem(view, first)) {
    const message = `image cannot be pulled for ${names}`;
    return { actions: [], reason: 'ImageUnavailable', message, isMoving: false };
  }
  const failed = sick.find((member) => hasFailedRoll(view, member));
  if (failed !== undefined) return haltRoll(view, failed);
  const { joinObstacle } = view.observed;
  if (joinObstacle !== undefined) {
    const message = `not replacing ${names}, since a new member could not join: ${joinObstacle}`;
    return { actions: [], reason: 'ReplacementCannotJoin', message, isMoving: false };
  }
  return {
    actions: [],
    reason: 'WaitingForHealth',
    message: [`waiting for ${names}`, ...sick.flatMap((member) => outlook(view, member))].join(
      '; ',
    ),
    isMoving: false,
  };
}

/** Says when the member will be replaced. A time of day, unlike a countdown, needs no updates. */
function outlook(view: ClusterView, member: MemberView): readonly string[] {
  const { name, pod, object } = member;
  if (object.status?.unhealthySince === undefined) return [];
  const cause = nodeWaitOf(view, member)?.message;
  const dueMs = replacementDueMs(view, member);
  const isComing =
    Number.isFinite(dueMs) && isReplaceable(view, member) && view.spec.replacementsPerHour > 0;
  const fate = isComing
    ? `${name} will be replaced at ${formatTime(dueMs)} unless it recovers`
    : `${name} is not replaced ${pod === undefined ? 'while it has no Pod' : 'in this state'}`;
  return cause === undefined ? [fate] : [cause, fate, replaceAdvice(view, member)];
}

export function replaceAdvice({ context }: ClusterView, { name }: MemberView): string {
  return `to replace it now: kubectl delete etcdmember ${name} -n ${context.namespace}`;
}
