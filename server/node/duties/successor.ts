// Chooses the member to which a leader transfers the leadership.

import { compareFitness, type Fitness } from '../../../lib/base/member-report.ts';

/** Why leadership moves. A leader that is `leaving` stops, restarts or steps back. */
export type TransferReason = 'leaving' | 'stalled' | 'damaged' | 'short' | 'slow' | 'priority';

/** A connected voter other than the leader. */
export interface Candidate {
  readonly id: bigint;
  readonly fitness: Fitness;
  readonly priority: number;
  /** True if it keeps up with the log. Writes pause until a successor has caught up. */
  readonly isCurrent: boolean;
  /** The committed entries that it lacks at this moment. */
  readonly lagCount: number;
}

/**
 * The worst fitness that a successor may have. A leader that could go on yields only to a fitter
 * member, so leadership cannot move in a circle.
 */
const LEAST_FITNESS: Readonly<Record<TransferReason, Fitness>> = {
  leaving: 'unavailable',
  stalled: 'unavailable',
  damaged: 'short',
  short: 'slow',
  slow: 'fit',
  priority: 'fit',
};

/** Returns the best candidate, if any is good enough. Among equals, the first wins. */
export function chooseSuccessor(
  reason: TransferReason,
  all: readonly Candidate[],
): bigint | undefined {
  const isUrgent = reason === 'leaving' || reason === 'stalled';
  const isReady = (one: Candidate): boolean => one.isCurrent && one.fitness !== 'unavailable';
  return all
    .filter(({ fitness }) => compareFitness(fitness, LEAST_FITNESS[reason]) <= 0)
    .filter((one) => isReady(one) || isUrgent)
    .sort(
      (a, b) =>
        Number(isReady(b)) - Number(isReady(a)) ||
        compareFitness(a.fitness, b.fitness) ||
        a.lagCount - b.lagCount ||
        b.priority - a.priority,
    )[0]?.id;
}
