// Computes the conditions, on every path, from the same view that the actions were planned on.

import { type ConditionDraft, findCondition } from '../../api/conditions.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { evaluateArchive } from '../backups/archive.ts';
import { keptText } from '../lifecycle/kept-volumes.ts';
import { isNamelessCorruption } from '../members/corrupt.ts';
import { hasFailedRoll } from '../members/failed-roll.ts';
import { atLimit } from '../storage/auto-grow.ts';
import { notGrown, whyNotGrown } from '../storage/volume-expansion.ts';
import { interference } from '../takeover/report.ts';
import { evaluateRotation } from '../tls/ca-rotation.ts';
import { securedCondition } from '../tls/secured.ts';
import { evaluateAuth } from '../users/auth.ts';
import { corruptMembers, hasNoSpaceAlarm } from '../view/fitness.ts';
import { evaluatePlacement, sharedNodeText } from '../view/placement.ts';
import {
  hasFullVolume,
  hasImageProblem,
  hasShortDisk,
  hasUsedVolume,
  isFailing,
  isOutOfMemory,
  isVolumeGoing,
  symptomOf,
  withSymptom,
} from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import { isTooFullToShrink } from '../view/surge.ts';
import { type ClusterView, isJoining, isLeaving, type MemberView } from '../view/view.ts';
import { evaluateDisks } from './disks.ts';
import { evaluateCompaction } from './never-compacted.ts';
import { evaluateStranded } from './stranded.ts';

/** All conditions, in the order in which they are shown. */
export function judge(
  view: ClusterView,
  { step, applied }: { readonly step: Step; readonly applied: ConditionDraft },
  clusterId?: string,
): readonly ConditionDraft[] {
  const available = availableCondition(view, clusterId);
  const progressing: ConditionDraft = {
    type: 'Progressing',
    status: (step.isMoving ?? step.reason !== 'Converged') ? 'True' : 'False',
    reason: step.reason,
    message: step.message,
  };
  const optional = [
    securedCondition(view),
    evaluateRotation(view),
    evaluateAuth(view),
    evaluateArchive(view),
    evaluateDisks(view),
    evaluateStranded(view),
    evaluateCompaction(view.observed),
  ];
  return [
    readyCondition(view, available, progressing),
    available,
    progressing,
    applied,
    degradedCondition(view, applied),
    protectedCondition(view),
    ...optional.flatMap((condition) => condition ?? []),
  ];
}

function availableCondition(view: ClusterView, clusterId: string | undefined): ConditionDraft {
  const draft = (
    status: ConditionDraft['status'],
    reason: ConditionReason,
    message: string,
  ): ConditionDraft => ({ type: 'Available', status, reason, message });
  const { members, counts, spec } = view;
  if (isTakingOver(view.cluster) && !members.some(({ phase }) => phase === 'Voter')) {
    return draft(
      'False',
      'TakingOver',
      'no member of this EtcdCluster votes; only the source serves',
    );
  }
  if (view.list !== undefined && clusterId !== undefined) {
    const alarm = view.observed.alarms?.[0]?.type;
    const refusal = alarm === undefined ? '' : `; writes are refused: the alarm ${alarm} is raised`;
    // A list read from the leader proves a quorum, regardless of individual members' status.
    return draft(
      'True',
      'QuorumHealthy',
      `${counts.healthy} of ${counts.voters} voters are healthy${refusal}`,
    );
  }
  const isAsleep = members.every(({ phase }) => phase === 'Dormant');
  if (isAsleep && spec.replicas === 0) return draft('False', 'ScaledToZero', 'spec.replicas is 0');
  if (clusterId === undefined) return draft('False', 'Bootstrapping', notBootstrapped(view));
  if (view.observed.memberList.kind === 'known') {
    return draft('Unknown', 'ClusterIdMismatch', view.listProblem);
  }
  const full = members.filter(hasFullVolume).map(({ name }) => name);
  const why = full.length === 0 ? view.listProblem : `full volumes: ${full.join(', ')}`;
  if (view.isQuorumLost) return draft('False', 'QuorumLost', `no quorum: ${why}`);
  return draft('Unknown', 'NoContact', view.listProblem);
}

function notBootstrapped(view: ClusterView): string {
  const [seed] = view.members;
  const symptom = seed === undefined ? '' : symptomOf(view, seed);
  return `no member has reported yet${symptom === '' ? '' : `: ${seed?.name} (${symptom})`}`;
}

function readyCondition(
  view: ClusterView,
  available: ConditionDraft,
  progressing: ConditionDraft,
): ConditionDraft {
  const { counts, spec, members, list = [] } = view;
  // Deployment tools wait for Ready, and a cluster scaled to zero matches its spec.
  const isAsleep = available.reason === 'ScaledToZero' && view.cluster.spec.replicas === 0;
  const isDone = progressing.reason === 'Converged' || progressing.reason === 'Paused';
  if (isAsleep && isDone && view.observed.pods.length === 0) {
    return { ...available, type: 'Ready', status: 'True' };
  }
  if (progressing.reason === 'EarlierClusterFound' || isTakingOver(view.cluster)) {
    return { ...progressing, type: 'Ready', status: 'False' };
  }
  if (available.status !== 'True') {
    return { ...available, type: 'Ready', status: available.status };
  }
  const isWhole =
    counts.healthy === spec.replicas &&
    counts.voters === spec.replicas &&
    list.length === counts.voters &&
    !members.some((member) => isJoining(member) || (isLeaving(member) && member.listed));
  const alarm = view.observed.alarms?.[0]?.type;
  if (isWhole && alarm !== undefined) {
    const full = alarm === 'NOSPACE' ? members.filter(hasShortDisk).map(({ name }) => name) : [];
    const why = full.length === 0 ? '' : `; nearly full volumes: ${full.join(', ')}`;
    const noSpace = full.length === 0 ? 'DatabaseQuotaExceeded' : 'VolumeFull';
    const reason = alarm === 'NOSPACE' ? noSpace : 'CorruptMembers';
    const message = `writes are refused: the alarm ${alarm} is raised${why}`;
    return { type: 'Ready', status: 'False', reason, message };
  }
  if (isWhole && isDone) {
    // Members respond to the operator before the client Service routes to them.
    const unready = members.filter(({ listed, isPodReady }) => listed !== undefined && !isPodReady);
    if (unready.length > 0) {
      const message = `Pods are not ready: ${unready.map((each) => withSymptom(view, each)).join(', ')}`;
      return { type: 'Ready', status: 'False', reason: 'MembersNotReady', message };
    }
    const message = `${counts.voters} members, all healthy${keptText(view)}`;
    return { type: 'Ready', status: 'True', reason: 'AllMembersReady', message };
  }
  if (isWhole) return { ...progressing, type: 'Ready', status: 'False' };
  const message = `${counts.healthy} of ${spec.replicas} members are healthy voters`;
  return { type: 'Ready', status: 'False', reason: 'MembersNotReady', message };
}

/** A condition has only one reason, so it reports the most severe problem. */
function degradedCondition(view: ClusterView, applied: ConditionDraft): ConditionDraft {
  const { members } = view;
  const inUse = members.filter((member) => member.phase !== 'Dormant' && !isLeaving(member));
  const voters = inUse.filter((member) => !isJoining(member));
  const spaceless = hasNoSpaceAlarm(view);
  const corrupt = corruptMembers(view);
  const troubles: readonly (readonly [ConditionReason, readonly MemberView[], boolean?])[] = [
    ['CorruptMembers', corrupt, corrupt.length > 1 || isNamelessCorruption(view)],
    ['CorruptMember', corrupt],
    ['VolumeNotEmpty', inUse.filter(hasUsedVolume)],
    ['ClusterIdMismatch', members.filter((member) => member.isForeign)],
    ['VolumeFull', voters.filter(hasShortDisk)],
    [
      'DatabaseQuotaExceeded',
      inUse.filter((member) => member.alarms.includes('NOSPACE')),
      spaceless,
    ],
    ['VolumeLost', voters.filter((member) => member.isVolumeLost)],
    ['VolumeTerminating', voters.filter(isVolumeGoing)],
    ['VolumeFull', voters.filter(hasFullVolume)],
    ['OutOfMemory', voters.filter((member) => isOutOfMemory(member))],
    ['ImageUnavailable', inUse.filter((member) => hasImageProblem(view, member))],
    ['RollHalted', voters.filter((member) => hasFailedRoll(view, member))],
    ['MemberUnhealthy', voters.filter((member) => !member.isHealthy && !member.isPodReady)],
    ['MemberUnreachable', voters.filter((member) => !member.isHealthy)],
    ['VolumeNotGrown', notGrown(view)],
    ['GrowthLimitReached', atLimit(view)],
    ['VolumeNotShrunk', voters.filter((member) => isTooFullToShrink(view, member))],
  ];
  for (const [reason, affected, isTrue] of troubles) {
    if (!(isTrue ?? affected.length > 0)) continue;
    const names = affected
      .map((member) =>
        reason === 'VolumeNotGrown' ? whyNotGrown(member) : withSymptom(view, member),
      )
      .join(', ');
    // A failed expansion is often the cause of the worse problem, or prevents its remedy.
    const small = reason === 'VolumeNotGrown' ? [] : notGrown(view).map(whyNotGrown);
    const message = small.length === 0 ? names : `${names}; VolumeNotGrown: ${small.join(', ')}`;
    return { type: 'Degraded', status: 'True', reason, message };
  }
  const fight = interference(view);
  if (fight !== undefined) return { type: 'Degraded', status: 'True', ...fight };
  const joins = failingJoins(view, inUse);
  if (joins !== undefined) {
    return { type: 'Degraded', status: 'True', reason: 'JoinFailing', message: joins };
  }
  if (view.unknownMembers.length > 0) {
    const urls = view.unknownMembers.flatMap((entry) => entry.peerUrls).join(', ');
    return { type: 'Degraded', status: 'True', reason: 'UnknownMember', message: urls };
  }
  return (
    missingMembers(view, applied) ?? {
      type: 'Degraded',
      status: 'False',
      reason: 'AllHealthy',
      message: '',
    }
  );
}

/** Reports missing voters: as Degraded after a loss or a refusal, but not during a scale-out. */
function missingMembers(view: ClusterView, applied: ConditionDraft): ConditionDraft | undefined {
  const { cluster, members, spec } = view;
  const voters = members.filter((member) => !isLeaving(member) && !isJoining(member)).length;
  if (voters >= spec.replicas) return undefined;
  const before = findCondition(cluster.status?.conditions, 'Degraded')?.reason;
  const hasLost = members.some(
    (member) => isLeaving(member) && member.object.status?.leaveReason !== 'ScaleIn',
  );
  const isServing = view.clusterId !== undefined && !isTakingOver(cluster);
  const message = `${voters} of ${spec.replicas} voters`;
  return isServing && (hasLost || before === 'MembersMissing' || applied.reason === 'PodRefused')
    ? { type: 'Degraded', status: 'True', reason: 'MembersMissing', message }
    : { type: 'Degraded', status: 'False', reason: 'ScalingOut', message };
}

/** Undefined unless voters are missing and new members crash or have been dropped. */
function failingJoins(view: ClusterView, inUse: readonly MemberView[]): string | undefined {
  const joining = inUse.filter(isJoining);
  const voters = inUse.length - joining.length;
  if (view.clusterId === undefined || voters >= view.spec.replicas) return undefined;
  const failing = joining.filter(isFailing).map((member) => withSymptom(view, member));
  const failures = view.cluster.status?.joinFailures ?? 0;
  if (failing.length === 0 && failures === 0) return undefined;
  const why = failing.length > 0 ? `${failing.join(', ')} fails` : `failed joins: ${failures}`;
  return `${voters} of ${view.spec.replicas} voters; ${why}`;
}

function protectedCondition(view: ClusterView): ConditionDraft {
  const { spec, observed } = view;
  const type = 'Protected';
  if (!spec.budgetEnabled) return { type, status: 'False', reason: 'BudgetDisabled', message: '' };
  if (!observed.hasPolicyApi) {
    return { type, status: 'False', reason: 'PolicyApiMissing', message: 'no policy/v1' };
  }
  if (observed.budget === undefined) {
    return { type, status: 'False', reason: 'Bootstrapping', message: 'not created yet' };
  }
  const misplaced = evaluatePlacement(view);
  if (misplaced !== undefined) return misplaced;
  const floor = observed.budget.spec.minAvailable;
  const message = `drains leave at least ${floor} voters${sharedNodeText(view)}`;
  return { type, status: 'True', reason: 'BudgetApplied', message };
}
