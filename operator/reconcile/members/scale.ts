// Scales the cluster to spec.replicas, adding or removing one member at a time. Members are added
// only when all voters are healthy; earlier concerns handle unhealthy ones.

import { backoffMs } from '../../../lib/base/backoff.ts';
import { compareFitness } from '../../../lib/base/member-report.ts';
import { type MemberPlace, memberName } from '../../api/names.ts';
import { formatDuration, parseTime } from '../../api/time.ts';
import { normal } from '../../model/action.ts';
import { placeOf } from '../../specs/context.ts';
import { buildMember } from '../../specs/member.ts';
import { buildPod } from '../../specs/pod.ts';
import { awaitUpgradeBackup } from '../backups/upgrade-backup.ts';
import { blockedStep } from '../checks/blocked-step.ts';
import { formerContext } from '../checks/last-valid.ts';
import {
  awaitDryRun,
  checkPod,
  isDryRunOutdated,
  isPodInvalid,
  refusedPod,
} from '../checks/pod-dry-run.ts';
import { preflight } from '../checks/preflight.ts';
import { isReliable } from '../view/fitness.ts';
import { ownClosure } from '../view/member-node.ts';
import { podOutcome } from '../view/outcomes.ts';
import { compareCrowding } from '../view/placement.ts';
import { hasOldConfig, hasOldImage } from '../view/pod-problems.ts';
import { fitsBeside } from '../view/pod-quota.ts';
import { changePhase, type Step } from '../view/step.ts';
import { membersWanted, needsNewMember } from '../view/surge.ts';
import { type ClusterView, isJoining, type MemberView, stayingVoters } from '../view/view.ts';

/** After learners that failed, the next waits 1, 2, 4 ... minutes, at most half an hour. */
const JOIN_BACKOFF_MS_MIN = 60_000;
const JOIN_BACKOFF_MS_MAX = 1_800_000;
/** Attempts to find an unused name. A cluster uses about a dozen out of 14 million. */
const NAME_ATTEMPTS = 32;

export function scale(view: ClusterView): Step | undefined {
  if (view.clusterId === undefined || view.list === undefined) return undefined;
  const { replicas } = view.spec;
  if (replicas === 0) return undefined;
  const staying = stayingVoters(view).length;
  const joining = view.members.filter(isJoining).length;
  if (staying + joining < membersWanted(view)) return scaleOut(view);
  if (staying > replicas && joining === 0) return scaleIn(view);
  return undefined;
}

/** A roll normally precedes scaling, but a roll that the API server refuses may never finish. */
export function scaleBesideRefusal(view: ClusterView): Step | undefined {
  if (stayingVoters(view).length === view.spec.replicas) return undefined;
  const isRolling = view.members.some((member) => hasOldConfig(view, member));
  return isRolling && refusedPod(view) !== undefined ? scale(view) : undefined;
}

function scaleOut(view: ClusterView): Step | undefined {
  const { counts, context, nowMs, cluster } = view;
  if (counts.healthy < counts.voters) {
    return hold(
      `a member is added when all voters are healthy (${counts.healthy} of ${counts.voters})`,
    );
  }
  const stranger = view.unknownMembers.find((entry) => entry.isLearner);
  if (stranger !== undefined) {
    return hold(
      `the member list has a learner that does not belong to this cluster, and etcd allows one: promote it, or run etcdctl member remove ${stranger.id}`,
    );
  }
  const pauseMs = joinBackoffMs(cluster.status?.joinFailures ?? 0);
  const waitMs = (parseTime(cluster.status?.lastJoinFailure) ?? 0) + pauseMs - nowMs;
  if (pauseMs > 0 && waitMs > 0) {
    const message = `the last learner failed; retrying in ${formatDuration(waitMs)}`;
    return { actions: [], reason: 'JoinDeadlineExceeded', message, isMoving: false };
  }
  const name = unusedName(view);
  if (name === undefined) return hold('no unused name was found');
  const place = placeOf(context, name);
  const saving = isUpgradeBySurge(view) ? awaitUpgradeBackup(view) : undefined;
  if (saving !== undefined) return saving;
  // While the new Pod spec is refused, a missing member is added with the previous one.
  const isMissing = stayingVoters(view).length < view.spec.replicas;
  const isSure = isMissing && canUseFormerSpec(view, place);
  const refused = isSure ? undefined : awaitDryRun(view, { place }, 'ScalingOut');
  if (refused !== undefined) return refused;
  const member = buildMember(context, name, { seed: false });
  const event = normal('MemberCreated', `${name} will be added`);
  // The actions share a chain, so no member is recorded if its Pod no longer fits.
  const check = isDryRunOutdated(view) ? [checkPod(view, { place })] : [];
  return {
    actions: [...check, { kind: 'createMember', member, event }],
    reason: 'ScalingOut',
    message: `adding ${name}`,
  };
}

function canUseFormerSpec(view: ClusterView, place: MemberPlace): boolean {
  const { refusal } = podOutcome(view.observed.outcomes, view.podVersion) ?? {};
  const former = refusal && formerContext(view);
  if (refusal === undefined || former === undefined) return false;
  // A running Pod includes the resources that LimitRanges and webhooks add.
  const pod =
    view.members.find((member) => hasOldConfig(view, member))?.pod ??
    buildPod(former, { place, role: 'none', initialCluster: {} });
  return isPodInvalid(view) || fitsBeside(refusal.message, pod);
}

/** True if no member is missing, and the new member replaces one that has an old image. */
function isUpgradeBySurge(view: ClusterView): boolean {
  const voters = stayingVoters(view);
  return voters.length >= view.spec.replicas && voters.some((voter) => hasOldImage(view, voter));
}

function joinBackoffMs(failures: number): number {
  if (failures === 0) return 0;
  return backoffMs(JOIN_BACKOFF_MS_MIN, failures - 1, JOIN_BACKOFF_MS_MAX);
}

/**
 * Names are derived from the time, so they are not reused even after all their objects are deleted.
 */
function unusedName({ observed, context, nowMs, list = [] }: ClusterView): string | undefined {
  const used = new Set([
    ...observed.members.map(({ metadata }) => metadata.name),
    ...observed.pods.map(({ metadata }) => metadata.name),
    ...observed.claims.map(({ metadata }) => metadata.name.replace('data-', '')),
    ...list.map((entry) => entry.name),
  ]);
  for (let attempt = 0; attempt < NAME_ATTEMPTS; attempt++) {
    const name = memberName(context.name, `${context.uid}/${nowMs}/${attempt}`);
    if (!used.has(name)) return name;
  }
  return undefined;
}

function scaleIn(view: ClusterView): Step | undefined {
  const victim = [...stayingVoters(view)].sort((a, b) => compareForRemoval(view, a, b))[0];
  if (victim === undefined) return undefined;
  const blocker = preflight(view, victim, 'remove');
  if (blocker !== undefined) return blockedStep(view, blocker);
  const event = normal('PhaseChanged', `${victim.name} will be removed`);
  const change = { phase: 'Leaving', leaveReason: 'ScaleIn' } as const;
  return {
    actions: [changePhase(view, victim, change, event)],
    reason: 'ScalingIn',
    message: `removing ${victim.name}`,
  };
}

/**
 * Unhealthy members first (an unreachable leader counts as healthy), then those that are short of
 * space, then those to be replaced, then those in the fullest zone or node, then those on a closed
 * node. Among equals the leader is last, a slow member first, and then the newest: it has the least
 * history.
 */
function compareForRemoval(view: ClusterView, a: MemberView, b: MemberView): number {
  const isWell = ({ isHealthy, isLeader }: MemberView): boolean => isHealthy || isLeader;
  const isNew = (member: MemberView): number => Number(!needsNewMember(view, member));
  const isOpen = (member: MemberView): number => Number(ownClosure(view, member) === undefined);
  // A member that has joined in place of an old one stays, or the next would join and leave too.
  const isSurge = stayingVoters(view).length <= membersWanted(view);
  const isKept = (member: MemberView): boolean =>
    !member.isHealthy || isReliable(member) || (isSurge && !needsNewMember(view, member));
  return (
    Number(isWell(a)) - Number(isWell(b)) ||
    Number(isKept(a)) - Number(isKept(b)) ||
    isNew(a) - isNew(b) ||
    compareCrowding(view, a, b) ||
    isOpen(a) - isOpen(b) ||
    Number(a.isLeader) - Number(b.isLeader) ||
    compareFitness(b.fitness, a.fitness) ||
    createdAt(b) - createdAt(a) ||
    (a.name < b.name ? 1 : -1)
  );
}

function createdAt({ object }: MemberView): number {
  return parseTime(object.metadata.creationTimestamp) ?? 0;
}

function hold(message: string): Step {
  return { actions: [], reason: 'WaitingForHealth', message, isMoving: false };
}
