// Decides when the NOSPACE alarm is raised for a disk and when it is cleared, with --quota-mode
// in-use. A write that exceeds the quota raises it in every mode (no-space-alarm.ts).

import { DISK_CLEARED_RATIO, QUOTA_CLEARED_SHARE } from './limits.ts';

export interface DiskRoom {
  readonly freeBytes: number;
  /** What the member needs to go on with reads, deletes and compactions. */
  readonly reserveBytes: number;
}

export interface SpaceFacts {
  readonly localId: bigint;
  readonly isLearner: boolean;
  readonly inUseBytes: number;
  /** Negative: none. */
  readonly quotaBytes: number;
  readonly disks: readonly DiskRoom[];
  /** A disk was short at the last look, and its alarm has not been disarmed since. */
  readonly wasShort: boolean;
  /** The members that have raised NOSPACE. */
  readonly alarmedIds: readonly bigint[];
  /** True on the leader for a member that was removed or is down. */
  isAbsent(id: bigint): boolean;
}

export type SpaceStep =
  | { readonly kind: 'raise'; readonly disk: DiskRoom }
  | { readonly kind: 'clear'; readonly memberId: bigint };

export function planSpace(facts: SpaceFacts): SpaceStep | undefined {
  const { localId, alarmedIds, quotaBytes } = facts;
  const disk = shortDisk(facts);
  if (disk !== undefined) return alarmedIds.includes(localId) ? undefined : { kind: 'raise', disk };
  if (quotaBytes >= 0 && facts.inUseBytes > QUOTA_CLEARED_SHARE * quotaBytes) return undefined;
  // An absent member cannot clear its alarm, and raises it again if it returns without room.
  const memberId = alarmedIds.find((id) => id === localId || facts.isAbsent(id));
  return memberId === undefined ? undefined : { kind: 'clear', memberId };
}

/** The disk for which this member has or needs the alarm. */
export function shortDisk({ disks, isLearner, wasShort }: SpaceFacts): DiskRoom | undefined {
  // No quorum needs a learner, so its disk is no reason to refuse the cluster's writes.
  if (isLearner) return undefined;
  const ratio = wasShort ? DISK_CLEARED_RATIO : 1;
  return disks.find(({ freeBytes, reserveBytes }) => freeBytes < ratio * reserveBytes);
}
