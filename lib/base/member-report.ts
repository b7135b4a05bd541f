// The report in which a member publishes its state to peers, their consoles and the operator.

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
  /** The version of etcd-ts. */
  readonly release?: string | undefined;
  readonly archiveProblem?: ArchiveProblem | undefined;
  readonly isDiskNearlyFull?: boolean | undefined;
}

/** Among the errors of a member's status while its disk is below the reserve. */
export const DISK_NEARLY_FULL = 'etcdserver: the disk is nearly full';

/**
 * How fit a member is to lead, and to be relied on, best first. The worst that applies counts.
 *
 * - `slow`: its disk has long been much slower than those of a quorum.
 * - `short`: its disk is below the reserve. It still serves and votes.
 * - `damaged`: its store is or may be damaged, or differs from the cluster's. It still votes.
 * - `unavailable`: it acknowledges no writes, because its disk hangs, it has stepped back for a
 *   full disk, or its store is closed for a repair.
 */
export const FITNESS_ORDER = ['fit', 'slow', 'short', 'damaged', 'unavailable'] as const;

export type Fitness = (typeof FITNESS_ORDER)[number];

/** Sorts the fittest first: negative if `a` is fitter than `b`. */
export function compareFitness(a: Fitness, b: Fitness): number {
  return FITNESS_ORDER.indexOf(a) - FITNESS_ORDER.indexOf(b);
}

/** The parts of a member's status that show its fitness. Go etcd sends none of them. */
export interface FitnessSigns {
  readonly fitness?: unknown;
  readonly isDiskNearlyFull?: boolean | undefined;
}

/** The published fitness, or else what the errors of a status tell. The default is fit. */
export function fitnessOf(signs: FitnessSigns): Fitness {
  const published = FITNESS_ORDER.find((fitness) => fitness === signs.fitness);
  if (published !== undefined) return published;
  return signs.isDiskNearlyFull === true ? 'short' : 'fit';
}
