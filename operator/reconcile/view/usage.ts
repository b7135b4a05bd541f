// Measures how full the databases of the members are, and tells whether their quota has to grow.

import type { ResolvedSpec } from '../../api/etcd-cluster.ts';
import { QUOTA_BYTES_DEFAULT } from '../../api/limits.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { parseTime } from '../../api/time.ts';
import { hasNoSpaceAlarm, isAtQuota, weakVoters } from './fitness.ts';
import { type GrowthStep, nextGrowth } from './growth-step.ts';
import { FREE_ENOUGH_FRACTION } from './limits.ts';
import { hasOldQuota } from './pod-problems.ts';
import { quorumOf } from './quorum.ts';
import { type ClusterView, isLeaving, type MemberView, stayingVoters } from './view.ts';

export interface Usage {
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly quotaBytes: number;
}

/** Undefined while the member does not answer. */
export function usageOf({ spec }: ClusterView, { answer }: MemberView): Usage | undefined {
  if (answer === undefined) return undefined;
  const quotaBytes = answer.dbQuotaBytes ?? quotaWanted(spec);
  return { sizeBytes: answer.dbSizeBytes, inUseBytes: answer.dbInUseBytes, quotaBytes };
}

/** The quota for new Pods. Members that have not been rolled yet may have another. */
export function quotaWanted({ options }: ResolvedSpec): number {
  const asked = parseQuantity(options.quotaBackendBytes ?? '0') ?? 0;
  return asked > 0 ? asked : QUOTA_BYTES_DEFAULT;
}

export function growthDue(view: ClusterView): GrowthStep | undefined {
  const { autoGrow, size } = view.spec.storage;
  if (autoGrow === undefined || nearlyFull(view).length === 0) return undefined;
  return nextGrowth({
    quotaBytes: quotaWanted(view.spec),
    sizeBytes: parseQuantity(size) ?? Number.MAX_SAFE_INTEGER,
    volumeBytes: Math.min(...remainingMembers(view).map(capacityOf)),
    limitBytes: parseQuantity(autoGrow.limit) ?? 0,
  });
}

/**
 * Compares the bytes in use, since the database reuses free space before it grows. Under a NOSPACE
 * alarm without noSpaceRemedy, compares the total size, which raised the alarm.
 */
export function nearlyFull(view: ClusterView): readonly MemberView[] {
  const enough = quotaWanted(view.spec) * FREE_ENOUGH_FRACTION;
  return view.members.filter((member) => {
    const { inUseBytes = 0, sizeBytes = 0 } = usageOf(view, member) ?? {};
    const isStuck = member.alarms.includes('NOSPACE') && !view.spec.noSpaceRemedy;
    return member.listed !== undefined && (isStuck ? sizeBytes : inUseBytes) >= enough;
  });
}

/** Without members that etcd has removed, whose Pods stay for as long as their nodes are down. */
export function remainingMembers({ members }: ClusterView): readonly MemberView[] {
  return members.filter((member) => !isLeaving(member) || member.listed !== undefined);
}

/** Less than the requested size until the volume and its file system have been expanded. */
export function capacityOf({ claim }: MemberView): number {
  return parseQuantity(claim?.status?.capacity?.storage ?? '0') ?? 0;
}

/** True if writes are refused, and stay refused for as long as a voter is down. */
export function doWritesNeedAbsentVoter(view: ClusterView): boolean {
  if (!hasNoSpaceAlarm(view)) return false;
  const { voters } = view.counts;
  if (!isAtQuota(view)) {
    // A shortage of disk space may end without the voter, by an expansion or a compaction.
    const sinceMs = parseTime(view.cluster.status?.space?.fullSince) ?? view.nowMs;
    const hasRemedy = view.spec.storage.autoGrow !== undefined || view.spec.noSpaceRemedy;
    const isLasting = !hasRemedy || view.nowMs - sinceMs >= view.spec.unhealthyAfterMs;
    return isLasting && voters - weakVoters(view).length >= quorumOf(voters);
  }
  // A larger quota needs a roll, and a roll needs every voter.
  const isRollDue = stayingVoters(view).some(
    (voter) => voter.isHealthy && hasOldQuota(view, voter),
  );
  return isRollDue || (growthDue(view)?.kind ?? 'limit') !== 'limit';
}
