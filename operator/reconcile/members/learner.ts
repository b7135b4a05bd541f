// Adds a member: Pending -> Joining -> Syncing -> Voter. Each stage is recorded before its action
// and can be derived from the live member list, so that an operator that crashes at any point never
// adds a member twice:
//
//    recorded, but no longer needed    -> removed
//    recorded                          -> phase Joining
//    Joining, not in the list          -> member add, as a learner
//    in the list, Pod to be started    -> pods.ts
//    booted and sealed                 -> member promote, which the server grants when it has caught up
//    over its deadline                 -> removed; scale.ts retries with backoff

import { ANNOTATION_INITIAL_CLUSTER, ANNOTATION_INITIAL_CLUSTER_STATE } from '../../api/labels.ts';
import { peerUrl } from '../../api/names.ts';
import { formatDuration, formatTime, parseTime } from '../../api/time.ts';
import { normal, warning } from '../../model/action.ts';
import { sealedCluster } from '../../specs/initial-cluster.ts';
import { JOIN_DEADLINE_MS, SYNC_DEADLINE_MS } from '../view/limits.ts';
import {
  hasImageProblem,
  hasUsedVolume,
  isStarting,
  symptomOf,
  withSymptom,
} from '../view/pod-problems.ts';
import { quorumOf } from '../view/quorum.ts';
import { changePhase, type Step } from '../view/step.ts';
import { membersWanted } from '../view/surge.ts';
import { type ClusterView, isJoining, type MemberView, stayingVoters } from '../view/view.ts';

export function addLearner(view: ClusterView): Step | undefined {
  if (view.clusterId === undefined || view.list === undefined) return undefined;
  const orphan = removeOrphanLearner(view);
  if (orphan !== undefined) return orphan;
  // A listed learner has priority, since etcd allows only one. A listed voter has finished joining,
  // although its EtcdMember is updated a round later.
  const joiners = view.members
    .filter((member) => isJoining(member) && member.listed?.isLearner !== false)
    .sort((a, b) => Number(b.listed !== undefined) - Number(a.listed !== undefined));
  const last = joiners.at(-1);
  if (last === undefined) return undefined;
  if (stayingVoters(view).length + joiners.length > membersWanted(view)) {
    return abandonJoin(view, last, 'it is no longer wanted', normal);
  }
  const [first = last] = joiners;
  return overdue(view, first) ?? advance(view, first);
}

function advance(view: ClusterView, member: MemberView): Step {
  const { name, listed, phase, place, object } = member;
  const canCommit = view.counts.healthy >= quorumOf(view.counts.voters);
  if (!canCommit) return wait(`${name} waits for a quorum of healthy voters`, false);
  if (listed === undefined) {
    if (phase === 'Pending') return act(changePhase(view, member, { phase: 'Joining' }), name);
    if (object.status?.memberID !== undefined) return wait(`${name} was removed`, false);
    if (view.list?.some((entry) => entry.isLearner) === true) {
      return wait(`${name} waits: there is another learner`, false);
    }
    const url = peerUrl(place);
    const event = normal('MemberAdded', `added ${name} as a learner (${url})`);
    return act({ kind: 'memberAdd', peerUrl: url, event }, name);
  }
  if (listed.isLearner && member.isBooted && member.isHealthy && isSealed(member)) {
    const event = normal(
      'MemberPromoted',
      `requested promotion of ${name} (${listed.id}) to voter`,
    );
    return act({ kind: 'memberPromote', memberId: listed.id, event }, name);
  }
  const isStuck = hasImageProblem(view, member) || hasUsedVolume(member);
  return wait(`waiting for ${withSymptom(view, member)} to start`, !isStuck);
}

/** Only a sealed member may vote: see specs/initial-cluster.ts. */
function isSealed({ pod, place }: MemberView): boolean {
  const sealed = sealedCluster(place);
  const has = pod?.metadata.annotations ?? {};
  return [ANNOTATION_INITIAL_CLUSTER, ANNOTATION_INITIAL_CLUSTER_STATE].every(
    (key) => has[key] === sealed[key],
  );
}

function overdue(view: ClusterView, member: MemberView): Step | undefined {
  const { phase, object, isVolumeLost } = member;
  const ageMs = (time: string | undefined): number => view.nowMs - (parseTime(time) ?? view.nowMs);
  const deadlineMs = phase === 'Syncing' ? SYNC_DEADLINE_MS : JOIN_DEADLINE_MS;
  const hasDeadline = phase !== 'Pending' && object.status?.verified !== true;
  const isLate = hasDeadline && ageMs(object.status?.phaseSince) >= deadlineMs;
  const isSilent = ageMs(object.status?.unhealthySince) >= view.spec.unhealthyAfterMs;
  const isDead = isSilent && !isStarting(view, member);
  if (!isLate && !isDead && !isVolumeLost) return undefined;
  const late = `it did not become a voter in ${formatDuration(deadlineMs)}`;
  const dead = `it has not answered for ${formatDuration(view.spec.unhealthyAfterMs)}`;
  const why = isVolumeLost ? 'it lost its volume' : isDead ? dead : late;
  const symptom = symptomOf(view, member);
  const step = abandonJoin(view, member, symptom === '' ? why : `${why} (${symptom})`);
  const joinFailures = (view.cluster.status?.joinFailures ?? 0) + 1;
  const latches = { joinFailures, lastJoinFailure: formatTime(view.nowMs) };
  return { ...step, reason: 'JoinDeadlineExceeded', latches };
}

function abandonJoin(
  view: ClusterView,
  member: MemberView,
  why: string,
  level: typeof warning = warning,
): Step {
  const event = level('PhaseChanged', `removing ${member.name}: ${why}`);
  // Deleting the claim could delete data that is not this cluster's.
  const leaveReason = hasUsedVolume(member) ? 'Removed' : 'JoinFailed';
  const change = { phase: 'Leaving', leaveReason } as const;
  return {
    actions: [changePhase(view, member, change, event)],
    reason: 'ScalingIn',
    message: `removing ${member.name}: ${why}`,
  };
}

/** A learner of this cluster without an EtcdMember can never be started again. */
export function removeOrphanLearner({ orphans, counts }: ClusterView): Step | undefined {
  const orphan = orphans.find((entry) => entry.isLearner);
  if (orphan === undefined || counts.healthy < quorumOf(counts.voters)) return undefined;
  const event = warning('MemberRemoved', `removed the learner ${orphan.member}: it has no record`);
  return {
    actions: [{ kind: 'memberRemove', memberId: orphan.id, event }],
    reason: 'ScalingIn',
    message: `removing the learner ${orphan.member}`,
  };
}

function act(action: Step['actions'][number], name: string): Step {
  return { actions: [action], reason: 'ScalingOut', message: `adding ${name}` };
}

function wait(message: string, isMoving: boolean): Step {
  return { actions: [], reason: 'ScalingOut', message, isMoving };
}
