// Raises the database quota, and the volume size with it (storage.autoGrow). Each increase is
// recorded in the status and becomes part of the desired state (grown.ts): volume-expansion.ts
// expands the volumes, and roll.ts applies the quota one member at a time. There is no increase
// while a member is unavailable or lacks the previous one.

import { findCondition } from '../../api/conditions.ts';
import { defaultQuota, quotaFor } from '../../api/default-quota.ts';
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { grownAbove } from '../../api/grown.ts';
import { formatBytes, parseQuantity, quantityOf } from '../../api/quantity.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { hasNoSpaceAlarm } from '../view/fitness.ts';
import type { GrowthStep } from '../view/growth-step.ts';
import { GROWTH_FACTOR, SHRINK_ROOM_FRACTION, WAIT_REPORT_MS } from '../view/limits.ts';
import { ownClosure } from '../view/member-node.ts';
import {
  hasFullVolume,
  hasOldConfig,
  hasOldPod,
  hasOldQuota,
  hasShortDisk,
} from '../view/pod-problems.ts';
import type { Latches, Step } from '../view/step.ts';
import {
  capacityOf,
  growthDue,
  nearlyFull,
  quotaWanted,
  remainingMembers,
  usageOf,
} from '../view/usage.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { whyWindowClosed } from '../view/window.ts';
import { refusedGrowth } from './volume-expansion.ts';

/** Time to expand volumes and restart members one by one. Taking longer indicates a fault. */
const GROWTH_MS_MAX = 600_000;

export function growStorage(view: ClusterView): Step | undefined {
  const due = isSteady(view) ? growthDue(view) : undefined;
  const next = due === undefined || due.kind === 'limit' ? roomDue(view) : due;
  if (next?.kind !== 'quota' && next?.kind !== 'volumes') return undefined;
  const [before, after] = [quotaWanted(view.spec), formatBytes(next.bytes)];
  const since = formatTime(view.nowMs);
  const grown = { ...grownAbove(view.cluster), since };
  const reason = 'GrowingStorage';
  if (next.kind === 'volumes') {
    // Each volume has an event of its own.
    const latches = { grown: { ...grown, size: quantityOf(next.bytes) } };
    return { actions: [], reason, message: `expanding volumes to ${after}`, latches };
  }
  const message = `raising the quota of the database from ${formatBytes(before)} to ${after}`;
  return {
    actions: [{ kind: 'recordEvent', event: normal('QuotaRaised', message) }],
    reason,
    message,
    latches: { grown: { ...grown, quotaBackendBytes: quantityOf(next.bytes) } },
  };
}

/** Carries status.grown forward, unless a step overrides it. */
export function keptGrown({ cluster }: ClusterView): Latches {
  const grown = grownAbove(cluster);
  return grown === undefined ? {} : { grown };
}

/** A larger quota rolls the members, so it follows larger volumes only once it is needed. */
export function defaultQuotaIn(view: ClusterView): Pick<EtcdClusterStatus, 'defaultQuota'> {
  const quota = defaultQuota(view.cluster);
  if (quota === undefined) return {};
  const { size, medium } = view.spec.storage;
  const volumes = medium === 'Disk' ? view.members.map(capacityOf) : [];
  const bytes = quotaFor(Math.min(parseQuantity(size) ?? 0, ...volumes));
  const isDue = nearlyFull(view).length > 0 && bytes > quotaWanted(view.spec);
  return { defaultQuota: isDue ? quantityOf(bytes) : quota };
}

/** True while an expansion or a quota increase is in progress and likely to succeed. */
export function isGrowing(view: ClusterView): boolean {
  const { cluster, nowMs, spec } = view;
  const members = remainingMembers(view);
  const sinceMs = parseTime(cluster.status?.grown?.since) ?? 0;
  if (nowMs - sinceMs >= GROWTH_MS_MAX) return false;
  if (nowMs - sinceMs >= WAIT_REPORT_MS && refusedGrowth(view).length > 0) return false;
  const size = parseQuantity(spec.storage.size) ?? 0;
  return members.some((member) => hasOldConfig(view, member) || capacityOf(member) < size);
}

/** Members that need a larger quota than the limit allows. */
export function atLimit(view: ClusterView): readonly MemberView[] {
  return growthDue(view)?.kind === 'limit' ? nearlyFull(view) : [];
}

/** Emits one event when the limit is reached. */
export function noteLimit({ cluster }: ClusterView, status: EtcdClusterStatus): readonly Action[] {
  const [was, is] = [cluster.status, status].map((of) => findCondition(of?.conditions, 'Degraded'));
  if (is?.reason !== 'GrowthLimitReached' || was?.reason === is.reason) return [];
  const { limit = '' } = cluster.spec.storage?.autoGrow ?? {};
  const message = `the database is nearly full, and volumes may not grow beyond ${limit}`;
  return [{ kind: 'recordEvent', event: warning('GrowthLimitReached', message) }];
}

/**
 * Volumes that fill up before the quota is reached, because that is too large for them. A member
 * that has exited on a full disk needs the room whether or not there is a quorum.
 */
function roomDue(view: ClusterView): GrowthStep | undefined {
  const { cluster, members, nowMs, spec } = view;
  const [size = 0, limit = 0] = [spec.storage.size, spec.storage.autoGrow?.limit ?? '0'].map(
    (text) => parseQuantity(text),
  );
  const isTight = (member: MemberView): boolean => {
    const room = Math.max(size, capacityOf(member));
    const usedBytes = usageOf(view, member)?.sizeBytes ?? 0;
    return quotaWanted(spec) >= room && usedBytes >= room * SHRINK_ROOM_FRACTION;
  };
  // An exit from before the last expansion says nothing about the volume of today.
  const sinceMs = parseTime(cluster.status?.grown?.since) ?? Number.NEGATIVE_INFINITY;
  const hasExited = nowMs - sinceMs >= GROWTH_MS_MAX && members.some(hasFullVolume);
  const isFull = hasExited || members.some(hasShortDisk);
  const isExpanded = remainingMembers(view).every((member) => capacityOf(member) >= size);
  if (size >= limit || !isExpanded || !(isFull || members.some(isTight))) return undefined;
  return { kind: 'volumes', bytes: Math.min(size * GROWTH_FACTOR, limit) };
}

function isSteady(view: ClusterView): boolean {
  const { list, counts, orphans } = view;
  if (list === undefined || orphans.length > 0 || counts.healthy < counts.voters) return false;
  // A roll that waits for a node, or for a window while writes are refused, holds back no increase.
  const isBehind = (member: MemberView): boolean =>
    hasNoSpaceAlarm(view) || (ownClosure(view, member) && whyWindowClosed(view) === undefined)
      ? hasOldQuota(view, member)
      : hasOldPod(view, member);
  return remainingMembers(view).every(
    (member) =>
      member.phase === 'Voter' &&
      member.isPodReady &&
      member.isCaughtUp &&
      member.object.metadata.deletionTimestamp === undefined &&
      !isBehind(member),
  );
}
