// Node tells listeners of a signal only at the end of a poll for I/O, and forgets the signal if
// they have been removed by then.
import { nextTurn } from './real-timers.ts';

/** Ctrl-C, kill and a closed terminal. */
export const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Await this before removing a listener that has to act on every signal received so far. */
export async function dispatchPendingSignals(): Promise<void> {
  // The first turn only ends the current poll, which may have begun before the signal came.
  await nextTurn();
  await nextTurn();
}
