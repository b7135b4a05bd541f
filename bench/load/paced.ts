// Starts operations at a fixed rate, for loads of a few hundred a second.

import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Calls `start` at each planned time, until `isOver`. No call waits for an earlier operation.
 * Loads of one rate take turns if they differ in `phase`, a fraction of their interval.
 */
export async function pace(
  perSecond: number,
  isOver: (number: number) => boolean,
  start: (number: number, dueMs: number) => void,
  phase?: number,
): Promise<void> {
  const [nowMs, intervalMs] = [performance.now(), 1000 / perSecond];
  const firstMs =
    phase === undefined ? nowMs : (Math.ceil(nowMs / intervalMs) + phase) * intervalMs;
  for (let number = 0; !isOver(number); number++) {
    const dueMs = firstMs + number * intervalMs;
    while (performance.now() < dueMs) await sleep(Math.max(0, dueMs - performance.now()));
    start(number, dueMs);
  }
}
