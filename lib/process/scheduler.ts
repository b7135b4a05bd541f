// The node's scheduling port: event loop turns and timers. The real implementation uses Node's, and
// the simulator steps its own.

import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setTimeout } from './real-timers.ts';

/** Cancels a scheduled task. Has no effect if the task has already run. */
export type Cancel = () => void;

export interface Scheduler {
  /** Runs `task` at the end of this event loop turn, after pending input. */
  soon(task: () => void): void;
  /** Runs `task` once after `delayMs`. */
  after(delayMs: number, task: () => void): Cancel;
  /** Runs `task` every `intervalMs` until cancelled. A late run does not delay later ones. */
  every(intervalMs: number, task: () => void): Cancel;
}

/** The event loop and timers of the process. */
export const PROCESS_SCHEDULER: Scheduler = {
  soon: (task) => {
    setImmediate(task);
  },
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs);
    return () => clearTimeout(timer);
  },
  every: repeat,
};

/**
 * setInterval measures each interval from the start of the last run. On a busy machine that drift
 * would make a ten-tick election timeout one tick longer than a Go member's. This keeps a fixed
 * schedule and skips missed runs, like Go's time.Ticker: a member that was paused must not conclude
 * that its leader was silent the whole time.
 */
function repeat(intervalMs: number, task: () => void): Cancel {
  let dueMs = performance.now() + intervalMs;
  let timer: NodeJS.Timeout | undefined;
  let isCancelled = false;
  const plan = (): void => {
    timer = setTimeout(run, Math.max(1, dueMs - performance.now()));
  };
  const run = (): void => {
    dueMs = nextDueMs(dueMs, performance.now(), intervalMs);
    task();
    if (!isCancelled) plan();
  };
  plan();
  return () => {
    isCancelled = true;
    clearTimeout(timer);
  };
}

/**
 * The first scheduled time after `nowMs`. `dueMs` is that of the current run, which may fire a
 * fraction of a millisecond early.
 */
export function nextDueMs(dueMs: number, nowMs: number, intervalMs: number): number {
  const missed = Math.max(0, Math.floor((nowMs - dueMs) / intervalMs));
  return dueMs + (missed + 1) * intervalMs;
}

/** Resolves after `delayMs`, or for 0 at the end of this turn. Never, if the scheduler ends. */
export function wait(scheduler: Scheduler, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    if (delayMs === 0) scheduler.soon(resolve);
    else scheduler.after(delayMs, resolve);
  });
}
