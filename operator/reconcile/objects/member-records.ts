// Records what was observed of each member in its EtcdMember, without deciding anything.
//
// Two fields protect data. volumeUID is written before the member's Pod is created, so that a
// replaced volume is detected. booted is written on the member's first response, and from then on
// the Pod is sealed.

import { type EtcdMemberStatus, isLeavingPhase } from '../../api/etcd-member.ts';
import { canonicalJson } from '../../api/hash.ts';
import { formatTime } from '../../api/time.ts';
import { type Action, type EventText, normal, warning } from '../../model/action.ts';
import { imageToRecord } from '../backups/upgrade-backup.ts';
import { withoutFutureTimes } from '../view/future-times.ts';
import { isVouched } from '../view/identity.ts';
import { containerKey, isWaiting } from '../view/pod-problems.ts';
import { isTimerPaused, resumedSinceMs } from '../view/replacement-timer.ts';
import { failingWith } from '../view/unproven-version.ts';
import { type ClusterView, isJoining, isLeaving, type MemberView } from '../view/view.ts';

/** How often the progress of a member that replays its log is checked and recorded. */
const REPLAY_POLL_MS = 30_000;

export type MemberRecord = Action & { readonly kind: 'patchMember' };

export function recordMembers(view: ClusterView): readonly MemberRecord[] {
  const actions: MemberRecord[] = [];
  for (const member of view.members) {
    const status = withoutFutureTimes(recordedStatus(view, member), view.nowMs);
    if (canonicalJson(status) === canonicalJson(member.object.status ?? {})) continue;
    const { name, uid = '', resourceVersion = '' } = member.object.metadata;
    const event = recordEvent(member, status);
    actions.push({ kind: 'patchMember', name, uid, resourceVersion, status, event });
  }
  return actions;
}

function recordedStatus(view: ClusterView, member: MemberView): EtcdMemberStatus {
  const { timerPausedAt: _paused, ...before } = member.object.status ?? {};
  const { unhealthySince: _, appliedIndex: __, image: ___, failingWith: ____, ...rest } = before;
  const { listed } = member;
  const next = nextPhase(view, member);
  const image = imageToRecord(view, member);
  const sick = unhealthySinceOf(view, member);
  return {
    ...rest,
    ...next,
    ...(listed === undefined ? {} : { memberID: listed.id }),
    ...volumeRecord(view, member),
    ...(hasBooted(view, member) ? { booted: true } : {}),
    ...startRecord(member),
    ...nodeRecord(view, member),
    ...(image === undefined ? {} : { image }),
    ...sick,
    ...(sick.unhealthySince === undefined ? {} : { failingWith: failingWith(view, member) }),
  };
}

/**
 * Phase changes that follow from observations. The concerns write those that follow from decisions.
 */
function nextPhase(view: ClusterView, member: MemberView): EtcdMemberStatus {
  const { phase, listed, object } = member;
  const phaseSince = formatTime(view.nowMs);
  if (object.status?.phase === undefined && object.spec.adopted === true) {
    return { phase: 'Voter', phaseSince };
  }
  if (isLeaving(member)) {
    const isGone = view.list !== undefined && listed === undefined;
    const wasListed = object.status?.memberID !== undefined;
    return {
      ...(isLeavingPhase(phase) || phase === 'Dormant'
        ? {}
        : { phase: 'Leaving', phaseSince, leaveReason: 'Removed' }),
      ...(isGone && wasListed ? { removed: true } : {}),
    };
  }
  if (view.list === undefined || phase === 'Dormant') return {};
  if (listed === undefined) {
    // The member was removed externally, or before its promotion. A voter's volume is kept, since
    // its deletion was never requested.
    const wasListed =
      object.spec.adopted === true ||
      (object.status?.memberID !== undefined && phase !== 'Pending');
    if (!wasListed || view.clusterId === undefined) return {};
    const leaveReason = phase === 'Voter' ? 'Removed' : 'JoinFailed';
    return { phase: 'Leaving', phaseSince, leaveReason, removed: true };
  }
  // The member was adopted from its volume as a voter, but turns out to be a learner.
  if (listed.isLearner && phase === 'Voter') return { phase: 'Syncing', phaseSince };
  if (!listed.isLearner && isJoining(member) && member.answer !== undefined) {
    return { phase: 'Voter', phaseSince };
  }
  if (listed.isLearner && phase === 'Joining' && hasBooted(view, member)) {
    return { phase: 'Syncing', phaseSince };
  }
  return {};
}

/** Written once; a volume that replaces the recorded one is a lost volume, not a new record. */
function volumeRecord(view: ClusterView, member: MemberView): EtcdMemberStatus {
  const { status } = member.object;
  const isReturned = isVouched(status, member.claim);
  if (status?.volumeUID !== undefined && !isReturned) return {};
  if (view.spec.storage.medium !== 'Disk') {
    // An in-memory member holds no vote before its first response.
    const uid = member.answer === undefined ? undefined : member.pod?.metadata.uid;
    return uid === undefined ? {} : { volumeUID: uid };
  }
  const uid = member.claim?.metadata.uid;
  return uid === undefined ? {} : { volumeUID: uid };
}

function hasBooted(view: ClusterView, { answer, listed, isForeign, object }: MemberView): boolean {
  // A dropped seed may answer until its Pod is gone. Its cluster ID must not be latched.
  if (object.status?.removed === true) return false;
  if (answer === undefined || isForeign || view.list === undefined) return false;
  return answer.memberId === listed?.id;
}

/**
 * Records that a container has started before the node reports it, in case the node is lost first.
 */
function startRecord(member: MemberView): EtcdMemberStatus {
  const { pod, answer } = member;
  if (pod === undefined || answer === undefined) return {};
  const isUnreported = isWaiting(member) || pod.status?.container?.startingSince !== undefined;
  return isUnreported ? { answeredContainer: containerKey(pod) } : {};
}

function nodeRecord(view: ClusterView, member: MemberView): EtcdMemberStatus {
  const nodeName = member.pod?.spec.nodeName;
  return nodeName !== undefined && hasBooted(view, member) ? { nodeName } : {};
}

type Sickness = Pick<EtcdMemberStatus, 'unhealthySince' | 'timerPausedAt' | 'appliedIndex'>;

/**
 * Tracks since when a booted member has been neither responding nor ready. The timer does not run
 * for a ready member that the operator cannot reach, or for a member that responds with another
 * cluster ID. It also runs only while the others have a quorum, so that after a full outage each
 * member gets the whole timeout.
 */
function unhealthySinceOf(view: ClusterView, member: MemberView): Sickness {
  const { listed, isHealthy, isPodReady, isForeign, object } = member;
  const { unhealthySince, timerPausedAt, appliedIndex } = object.status ?? {};
  const before: Sickness = {
    ...(unhealthySince === undefined ? {} : { unhealthySince }),
    ...(timerPausedAt === undefined ? {} : { timerPausedAt }),
    ...(appliedIndex === undefined ? {} : { appliedIndex }),
  };
  if (isLeaving(member) || member.phase === 'Dormant') return before;
  const isSick = !(isHealthy || isPodReady || isForeign);
  if (!isSick || view.isQuorumLost || view.clusterId === undefined) return {};
  // A single failure to read the member list must not reset the timer.
  if (view.list === undefined) return before;
  if (listed === undefined || member.phase === 'Joining') return {};
  const sinceMs = resumedSinceMs(view, member);
  const pause = isTimerPaused(view, member) && { timerPausedAt: formatTime(view.nowMs) };
  if (sinceMs === undefined || hasProgressed(view, member, sinceMs)) {
    return { ...unhealthyFromNow(view, member), ...pause };
  }
  if (pause) return { ...pause, ...before };
  const { timerPausedAt: _, ...running } = before;
  return { ...running, unhealthySince: formatTime(sinceMs) };
}

/** Replaying a long log may take any amount of time, as long as it makes progress. */
function hasProgressed(view: ClusterView, { name, object }: MemberView, sinceMs: number): boolean {
  if (view.nowMs - sinceMs < REPLAY_POLL_MS) return false;
  const index = replayedIndex(view, name);
  return index !== undefined && index > (object.status?.appliedIndex ?? index);
}

function unhealthyFromNow(view: ClusterView, { name }: MemberView): Sickness {
  const appliedIndex = replayedIndex(view, name);
  const unhealthySince = formatTime(view.nowMs);
  return { unhealthySince, ...(appliedIndex === undefined ? {} : { appliedIndex }) };
}

function replayedIndex({ observed }: ClusterView, name: string): number | undefined {
  const status = observed.statuses.get(name);
  return status?.kind === 'failed' ? status.appliedIndex : undefined;
}

function recordEvent(member: MemberView, status: EtcdMemberStatus): EventText {
  const { name, object, phase } = member;
  if (phase === 'Syncing' && status.phase === 'Voter') {
    // Reported when observed, because the response to the promotion may have been lost.
    return normal('MemberPromoted', `promoted ${name} (${status.memberID}) to voter`);
  }
  if (status.phase !== undefined && status.phase !== phase) {
    return normal('PhaseChanged', `${name}: ${phase} -> ${status.phase}`);
  }
  if (status.unhealthySince !== undefined && object.status?.unhealthySince === undefined) {
    return warning('MemberUnhealthy', `${name} does not answer and is not Ready`);
  }
  if (
    status.unhealthySince !== undefined &&
    status.timerPausedAt !== object.status?.timerPausedAt
  ) {
    const verb = status.timerPausedAt === undefined ? 'resumed' : 'paused';
    return normal('PhaseChanged', `${verb} the unhealthy timer of ${name}`);
  }
  const { appliedIndex } = status;
  if (appliedIndex !== undefined && appliedIndex !== object.status?.appliedIndex) {
    return normal('PhaseChanged', `${name} is replaying its log, at entry ${appliedIndex}`);
  }
  return normal('PhaseChanged', `${name}: updated its EtcdMember`);
}
