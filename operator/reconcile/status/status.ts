// Builds the status of the cluster from the view in every round. Only state that cannot be observed
// is carried over: latches, and lists while the member list is unavailable. Constantly changing
// values are published in steps.

import { RELEASE } from '../../../lib/base/release.ts';
import { type ConditionDraft, mergeConditions } from '../../api/conditions.ts';
import type { EtcdClusterStatus, MemberStatusEntry } from '../../api/etcd-cluster.ts';
import { ANNOTATION_IMAGE, podSelector, selectorText } from '../../api/labels.ts';
import { DB_SIZE_STEP_BYTES } from '../../api/limits.ts';
import { clientUrl } from '../../api/names.ts';
import { archiveIn } from '../backups/archive.ts';
import { lastValidIn } from '../checks/last-valid.ts';
import { keptReplacements } from '../checks/replacement-budget.ts';
import { isGivenUp } from '../lifecycle/restore-in-place.ts';
import { keptRestoring, restoreProgressIn } from '../lifecycle/restore-status.ts';
import { keptLeadership } from '../members/leadership.ts';
import { defaultQuotaIn, keptGrown } from '../storage/auto-grow.ts';
import { keptSpace } from '../storage/space.ts';
import { keptGrowth } from '../storage/volume-expansion.ts';
import { takeoverIn } from '../takeover/report.ts';
import { rotationOf } from '../tls/ca-rotation.ts';
import { certificatesIn } from '../tls/certificates.ts';
import { authIn } from '../users/auth.ts';
import { LAG_STEP_ENTRIES, STEADY_FRACTION } from '../view/limits.ts';
import type { Latches, Step } from '../view/step.ts';
import { keptVolumeSize } from '../view/surge.ts';
import { lowestVersion } from '../view/target-version.ts';
import { type ClusterView, isLeaving, type MemberView } from '../view/view.ts';
import { judge } from './conditions.ts';
import { duringStop, plannedStopIn } from './planned-stop.ts';

export function buildStatus(
  view: ClusterView,
  step: Step,
  applied: ConditionDraft,
): EtcdClusterStatus {
  const { cluster, list, context, nowMs } = view;
  const before = cluster.status ?? {};
  const latches = keptLatches(view, step);
  const version = lowestVersion(view.observed) ?? before.version;
  const generation = cluster.metadata.generation ?? 0;
  const { opened: openedBefore } = before;
  const { encrypted = [], opened } = step.encryption ?? {
    encrypted: context.encrypted,
    ...(openedBefore === undefined ? {} : { opened: openedBefore }),
  };
  const { phase, since } = rotationOf(view) ?? {};
  const stop = plannedStopIn(view, step);
  const conditions = duringStop(judge(view, { step, applied }, latches.clusterID), stop);
  return {
    observedGeneration: generation,
    replicas: list?.length ?? before.replicas ?? 0,
    readyReplicas: readyReplicas(view),
    selector: selectorText(podSelector(context.name)),
    ...latches,
    ...takeoverIn(view, step),
    ...(encrypted.length === 0 ? {} : { encrypted }),
    ...(opened === undefined ? {} : { opened }),
    ...certificatesIn(view),
    ...authIn(view, latches.clusterID ?? view.clusterId),
    ...defaultQuotaIn(view),
    ...(context.defaultQuotaMode && { defaultQuotaMode: context.defaultQuotaMode }),
    ...(before.defaultCompaction && { defaultCompaction: before.defaultCompaction }),
    ...(before.closedByDefault && { closedByDefault: before.closedByDefault }),
    ...archiveIn(view),
    ...restoreProgressIn(view),
    ...lastValidIn(view),
    ...stop,
    ...(phase === undefined || since === undefined ? {} : { caRotation: { phase, since } }),
    ...(view.leader === undefined ? {} : { leader: view.leader.name }),
    ...(version === undefined ? {} : { version }),
    targetVersion: context.targetVersion,
    operatorVersion: RELEASE,
    endpoints: endpointsOf(view),
    members: view.members.map((member) => memberEntry(view, member)),
    conditions: mergeConditions(before.conditions, conditions, { generation, nowMs }),
  };
}

function keptLatches(view: ClusterView, step: Step): Latches {
  const { cluster, members, counts, spec } = view;
  const { clusterID, joinFailures, lastJoinFailure, seedsLost } = cluster.status ?? {};
  const { recovery, restored } = cluster.status ?? {};
  const { clusterToken } = cluster.status ?? {};
  // A changed spec may be the remedy: the next learner need not wait.
  const isEdited = cluster.status?.observedGeneration !== cluster.metadata.generation;
  const failed = {
    ...(joinFailures === undefined ? {} : { joinFailures }),
    ...(lastJoinFailure === undefined || isEdited ? {} : { lastJoinFailure }),
  };
  // Once all desired members are voters, earlier join failures are cleared.
  const isOver = counts.voters === spec.replicas && members.every(({ phase }) => phase === 'Voter');
  return {
    ...(clusterID === undefined || isGivenUp(view) ? {} : { clusterID }),
    ...keptReplacements(view),
    ...(clusterToken === undefined ? {} : { clusterToken }),
    ...(seedsLost === undefined ? {} : { seedsLost }),
    ...(restored === undefined ? {} : { restored }),
    ...keptRestoring(view, step),
    ...(isOver ? {} : failed),
    ...(recovery === undefined ? {} : { recovery }),
    ...keptSpace(view),
    ...keptVolumeSize(view),
    ...keptGrowth(view),
    ...keptGrown(view),
    ...keptLeadership(view),
    ...step.latches,
  };
}

/** Counts the healthy voters that the operator can reach. */
function readyReplicas({ members, list }: ClusterView): number {
  if (list === undefined) return 0;
  return members.filter(({ isHealthy, listed }) => isHealthy && listed?.isLearner === false).length;
}

/**
 * One URL for each voter. Unlike the Service, these let clients detect a dead member themselves.
 */
function endpointsOf({ members, list, cluster, clusterId }: ClusterView): readonly string[] {
  if (list === undefined || clusterId === undefined) return cluster.status?.endpoints ?? [];
  return members
    .filter(
      (member) => member.listed?.isLearner === false && !isLeaving(member) && !member.isForeign,
    )
    .map(({ place }) => clientUrl(place));
}

function memberEntry({ cluster }: ClusterView, member: MemberView): MemberStatusEntry {
  const { name, answer, listed, object, alarms } = member;
  const before = cluster.status?.members?.find((entry) => entry.name === name);
  const id = listed?.id ?? object.status?.memberID;
  const image = member.pod?.metadata.annotations?.[ANNOTATION_IMAGE];
  return {
    name,
    ...(id === undefined ? {} : { id }),
    role: roleOf(member),
    phase: member.phase,
    healthy: member.isHealthy,
    ...(member.isHealthy && member.fitness !== 'fit' && { fitness: member.fitness }),
    ...(image === undefined ? {} : { image }),
    ...(answer === undefined ? {} : statistics(member, answer.version, before)),
    ...(alarms.length === 0 ? {} : { alarms }),
  };
}

function statistics(
  { answer, raftIndexLag }: MemberView,
  version: string,
  before: MemberStatusEntry | undefined,
): Partial<MemberStatusEntry> {
  return {
    version,
    dbSizeBytes: steady(before?.dbSizeBytes, answer?.dbSizeBytes ?? 0, DB_SIZE_STEP_BYTES),
    raftIndexLag: steady(before?.raftIndexLag, raftIndexLag, LAG_STEP_ENTRIES),
  };
}

function roleOf({ listed, isLeader }: MemberView): MemberStatusEntry['role'] {
  if (listed === undefined) return 'None';
  if (listed.isLearner) return 'Learner';
  return isLeader ? 'Leader' : 'Voter';
}

/**
 * Keeps the published value unless the real one differs by more than a quarter and more than one
 * step; then rounds the real value down to whole steps. Small fluctuations cause no status write.
 */
export function steady(published: number | undefined, real: number, step: number): number {
  const near = Math.max(step, (published ?? 0) * STEADY_FRACTION);
  if (published !== undefined && Math.abs(real - published) <= near) return published;
  return Math.floor(real / step) * step;
}
