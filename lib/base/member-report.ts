// What a member tells the consoles of its cluster about its own state.

export const ARCHIVE_PROBLEMS = [
  'denied',
  'failing',
  'lagging',
  'unrestorable',
  'unverified',
] as const;

export type ArchiveProblem = (typeof ARCHIVE_PROBLEMS)[number];

export interface MemberReport {
  readonly hasLeader: boolean;
  readonly stalledMs: number;
  /** Damage that is not repaired yet, and why no repair starts; empty without. */
  readonly damage: string;
  readonly advice: string;
  /** Its store is closed for a repair, so it has no vote. */
  readonly isRepairing: boolean;
  /** 0 for never. */
  readonly lastRepairMs: number;
  readonly priority: number;
  readonly archiveProblem?: ArchiveProblem | undefined;
  readonly isDiskNearlyFull?: boolean | undefined;
}

/** Among the errors of a member's status while its disk is below the reserve. */
export const DISK_NEARLY_FULL = 'etcdserver: the disk is nearly full';
