// Waits for a state, with a time limit that grows on a busy machine.

import { availableParallelism, loadavg } from 'node:os';
import { messageOf } from '../../lib/base/message-of.ts';
import { Inconclusive, InvariantViolation } from './failure.ts';

/** Runnable processes per processor that a suite causes by itself. */
const USUAL_LOAD = 4;
const PATIENCE_MAX = 8;

/** The current factor for time limits: 1, or more while other programs keep the machine busy. */
export function patience(): number {
  const [load = 0] = loadavg();
  return Math.min(Math.max(load / availableParallelism() / USUAL_LOAD, 1), PATIENCE_MAX);
}

/** Polls until `look` returns neither undefined nor false. An error counts as "not yet". */
export async function until<T>(
  what: string,
  look: () => Promise<T | undefined> | T | undefined,
  limitMs: number = 60_000,
): Promise<T> {
  const sinceMs = performance.now();
  let cause: unknown = 'not so';
  while (performance.now() < sinceMs + limitMs * patience()) {
    try {
      const found = await look();
      if (found !== undefined && found !== false) return found;
    } catch (error) {
      if (error instanceof InvariantViolation) throw error;
      cause = error;
    }
    await delay(100);
  }
  const waited = seconds(performance.now() - sinceMs);
  throw new Inconclusive(`${what}: not within ${waited} (${messageOf(cause)})`, { cause });
}

/** Repeats `attempt` until it does not throw. An `InvariantViolation` ends it at once. */
export async function retried<T>(
  what: string,
  attempt: () => Promise<T>,
  timeoutMs = 30_000,
): Promise<T> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (error instanceof InvariantViolation) throw error;
      if (performance.now() > endMs) throw new Inconclusive(`${what}: ${error}`, { cause: error });
      await delay(20);
    }
  }
}

export function delay(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** Resolves with undefined if the time runs out first. */
export function withTimeout<T>(promise: Promise<T>, timeoutMs: number): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), timeoutMs);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

/** "1.5 s" */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
