// How often a row runs, and beside which releases. A check repeats only the rows that look worse,
// which would favour this build in a published table. So `--publish` repeats every row.

import { EARLIER_RELEASES, type Release } from '../support/releases.ts';

/** Elections and longest waits are random, so a row is judged by the median of this many runs. */
const RUNS = 3;

export function needsAnotherRun(
  runCount: number,
  looksWorse: boolean,
  args: readonly string[] = process.argv,
): boolean {
  if (args.includes('--publish')) return runCount < RUNS;
  return !args.includes('--once') && runCount < RUNS && (looksWorse || runCount > 1);
}

/** The previous release. A published table has only this build and Go etcd. */
export function comparedReleases(): readonly Release[] {
  return process.argv.includes('--publish') ? [] : EARLIER_RELEASES;
}
