// An abortable sleep, and retry backoff.

import { backoffMs } from '../../lib/base/backoff.ts';
import { RETRY_MS_MIN } from './limits.ts';

/**
 * Resolves after `waitMs`, or as soon as `signal` is aborted. The fake timers of tests do not reach
 * node:timers/promises.
 */
export function pause(waitMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, waitMs);
    signal.addEventListener('abort', end);
  });
}

/** Exponential backoff up to `mostMs`, with jitter so that clients do not retry simultaneously. */
export function retryWaitMs(failures: number, mostMs: number): number {
  const longestMs = backoffMs(RETRY_MS_MIN, failures - 1, mostMs);
  return Math.round(longestMs * (0.5 + Math.random() / 2));
}
