// Repeats a write until it succeeds. A write that went to a leader which then died may get no
// answer for seconds, so one without an answer is repeated too.

import { setTimeout as sleep } from 'node:timers/promises';

const PATIENCE_MS = 1000;
const RETRY_MS = 10;
const GIVE_UP_MS = 120_000;

/** Resolves when any attempt has succeeded, also one that was already repeated. */
export async function insist(write: () => Promise<unknown>): Promise<void> {
  const giveUpAt = performance.now() + GIVE_UP_MS;
  let isDone = false;
  let wake: (() => void) | undefined;
  while (!isDone) {
    if (performance.now() > giveUpAt) throw new Error('a write was never accepted');
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, PATIENCE_MS);
      wake = () => {
        clearTimeout(timer);
        resolve();
      };
      write().then(
        () => {
          isDone = true;
          wake?.();
        },
        () => sleep(RETRY_MS).then(resolve),
      );
    });
  }
}
