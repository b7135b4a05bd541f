// The deadlines of a round's observations. They do not count the operator's own delays, or
// an operator that is short of processor time would find healthy members silent.
import { afterAttending } from '../../lib/base/attending.ts';
import type { ControllerClock } from './ports.ts';

/** Returns a signal that aborts after the delay, or when the controller stops. */
export type Within = (delayMs: number) => AbortSignal;

/** The deadlines that `ask` takes are dropped when it ends. */
export async function withDeadlines<T>(
  clock: ControllerClock,
  stopping: AbortSignal,
  ask: (within: Within) => Promise<T>,
): Promise<T> {
  const deadlines = new Map<AbortController, () => void>();
  const stop = (): void => {
    for (const deadline of deadlines.keys()) deadline.abort(stopping.reason);
  };
  stopping.addEventListener('abort', stop);
  try {
    return await ask((delayMs) => {
      if (stopping.aborted) return stopping;
      const deadline = new AbortController();
      const expire = (): void =>
        deadline.abort(new DOMException('no answer in time', 'TimeoutError'));
      deadlines.set(deadline, afterAttending(clock, delayMs, expire));
      return deadline.signal;
    });
  } finally {
    stopping.removeEventListener('abort', stop);
    for (const cancel of deadlines.values()) cancel();
  }
}
