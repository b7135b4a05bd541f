// Starts operations at a fixed rate, for loads of a few hundred a second.

import { setTimeout as sleep } from 'node:timers/promises';

/** Calls `start` at each planned time, until `isOver`. No call waits for an earlier operation. */
export async function pace(
  perSecond: number,
  isOver: (number: number) => boolean,
  start: (number: number, dueMs: number) => void,
): Promise<void> {
  const firstMs = performance.now();
  for (let number = 0; !isOver(number); number++) {
    const dueMs = firstMs + (1000 * number) / perSecond;
    while (performance.now() < dueMs) await sleep(dueMs - performance.now());
    start(number, dueMs);
  }
}
