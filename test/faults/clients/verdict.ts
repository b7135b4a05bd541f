// Decides whether a bystander waits clearly longer with this build than with another server.

import type { Waits } from './measure.ts';
import type { TradeOff } from './table.ts';

const FACTOR = 1.25;
const MARGIN_SECONDS = 0.5;

export interface WorseWait {
  readonly errand: string;
  readonly text: string;
  readonly tradeOff: TradeOff | undefined;
}

/** Ours come first. A figure that is missing counts as worse. */
export function worseWaits(
  row: string,
  [ours, ...others]: readonly Waits[],
  tradeOffs: readonly TradeOff[],
): WorseWait[] {
  return Object.keys(ours)
    .filter((errand) =>
      others.some((other) => !(ours[errand] <= FACTOR * other[errand] + MARGIN_SECONDS)),
    )
    .map((errand) => ({
      errand,
      text: `${errand}: ${cellOf([ours, ...others], [errand])} s`,
      tradeOff: tradeOffs.find(
        (each) =>
          each.errand === errand && each.rows.includes(row) && ours[errand] <= each.secondsMax,
      ),
    }));
}

/** The longest wait for any of these errands, with each server. */
export function cellOf(servers: readonly Waits[], errands: readonly string[]): string {
  return servers
    .map((waits) => Math.max(...errands.map((errand) => waits[errand])))
    .map((seconds) => (seconds === Infinity ? 'fails' : seconds.toFixed(1)))
    .join(' / ');
}
