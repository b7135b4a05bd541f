// Polls for a state of the members, with a real-time timeout.
import { PROCESS_SCHEDULER } from '../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';

/** The polling interval for awaited states. Most are reached after one round trip. */
const POLL_MS = 2;

/** Enough for dozens of elections, even on a busy machine. */
const WAIT_MS_MAX = 30_000;

/** Polls until the result is neither undefined nor false. `what` completes "waiting for". */
export async function until<T>(
  what: string,
  ask: () => Promise<T | undefined | false>,
): Promise<T> {
  const endMs = SYSTEM_CLOCK.monotonicMs() + WAIT_MS_MAX;
  for (;;) {
    const answer = await ask();
    if (answer !== undefined && answer !== false) return answer;
    if (SYSTEM_CLOCK.monotonicMs() > endMs) throw new Error(`timed out waiting for ${what}`);
    await new Promise<void>((resolve) => PROCESS_SCHEDULER.after(POLL_MS, resolve));
  }
}
