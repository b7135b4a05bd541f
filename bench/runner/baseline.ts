// Owns the regression gate: which figures of ours are worse than those of the baseline's build in
// the same run (ADR 16). Every round counts for itself, and only what is worse in all of them is
// worse: a p99 of one round may well be twice that of the next.

import type { Samples } from './samples.ts';
import { BASELINE, OURS } from './systems.ts';
import { isRatio, TARGETS, type Target } from './targets.ts';

/** A rate may fall to this share of the baseline's before it counts as worse, a cost rise alike. */
const KEPT_SHARE_MIN = 0.85;

export interface Comparison {
  readonly target: Target;
  /** Ours to the baseline's, round by round. */
  readonly ratios: readonly number[];
  readonly isWorse: boolean;
}

/** Of each target that is a ratio to etcd, where both builds were measured. */
export function comparisonsOf(samples: Samples): Comparison[] {
  return TARGETS.filter(isRatio).flatMap((target) => {
    const { row, figure, kind } = target;
    const theirValues = samples.values(BASELINE, row, figure);
    const ratios = samples.values(OURS, row, figure).flatMap((value, round) => {
      const their = theirValues[round];
      return their === undefined || their <= 0 ? [] : [value / their];
    });
    const isWorse = ratios.every((ratio) => (kind === 'rate' ? ratio : 1 / ratio) < KEPT_SHARE_MIN);
    return ratios.length === 0 ? [] : [{ target, ratios, isWorse }];
  });
}

export function comparisonText({ target, ratios }: Comparison): string {
  return `${target.work}: ${ratios.map((ratio) => ratio.toFixed(2)).join(', ')}`;
}

/**
 * One line for each row of a target that one of the builds did not get through: it has no ratio,
 * and must not pass for that.
 */
export function findFailures(samples: Samples): string[] {
  const rows = [...new Set(TARGETS.map(({ row }) => row))];
  return rows.flatMap((row) =>
    [OURS, BASELINE].flatMap((system) => {
      const reason = samples.failure(system, row);
      return reason === undefined ? [] : [`${row} failed with ${system}: ${reason}`];
    }),
  );
}
