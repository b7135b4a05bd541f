// The regression gate: compares our figures with the baseline build's from the same run (ADR 16). A
// figure regresses only if it is worse in every round, because a p99 can double between rounds.

import type { Samples } from './samples.ts';
import { BASELINE, OURS } from './systems.ts';
import { isRatio, TARGETS, type Target } from './targets.ts';

/** A rate regresses below this fraction of the baseline, and a cost above its inverse. */
const KEPT_FRACTION_MIN = 0.85;

export interface Comparison {
  readonly target: Target;
  /** Our figure divided by the baseline's, for each round. */
  readonly ratios: readonly number[];
  readonly isWorse: boolean;
}

/** Compares each ratio target for which both builds were measured. */
export function comparisonsOf(samples: Samples): Comparison[] {
  return TARGETS.filter(isRatio).flatMap((target) => {
    const { row, figure, kind } = target;
    const theirValues = samples.values(BASELINE, row, figure);
    const ratios = samples.values(OURS, row, figure).flatMap((value, round) => {
      const their = theirValues[round];
      return their === undefined || their <= 0 ? [] : [value / their];
    });
    const isWorse = ratios.every(
      (ratio) => (kind === 'rate' ? ratio : 1 / ratio) < KEPT_FRACTION_MIN,
    );
    return ratios.length === 0 ? [] : [{ target, ratios, isWorse }];
  });
}

export function comparisonText({ target, ratios }: Comparison): string {
  return `${target.work}: ${ratios.map((ratio) => ratio.toFixed(2)).join(', ')}`;
}

/** Lists the rows that either build failed. They have no ratio and would otherwise pass. */
export function findFailures(samples: Samples): string[] {
  const rows = [...new Set(TARGETS.map(({ row }) => row))];
  return rows.flatMap((row) =>
    [OURS, BASELINE].flatMap((system) => {
      const reason = samples.failure(system, row);
      return reason === undefined ? [] : [`${row} failed with ${system}: ${reason}`];
    }),
  );
}
