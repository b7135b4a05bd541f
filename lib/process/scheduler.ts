// The node's scheduling port: event loop turns and timers. The real implementation uses Node's, and
// the simulator steps its own.

import { performance } from 'node:perf_hooks';
import { TIMER_EARLY_MS_MAX, TIMER_MS_MAX } from './limits.ts';
import { clearTimeout, setImmediate, setTimeout } from './real-timers.ts';

/** Repeating tasks share one wake-up at this interval, which is Raft's default tick. */
const SHARED_TICK_MS = 100;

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
  after,
  every: (intervalMs, task) => repeat(intervalMs, task, performance.now() + intervalMs),
};

/**
 * Starts a repeating task about SHARED_TICK_MS late at most, so that an idle process wakes once for
 * all of them. Not for several members in one process, whose elections would start together.
 */
export const ALIGNED_SCHEDULER: Scheduler = {
  ...PROCESS_SCHEDULER,
  every: (intervalMs, task) => {
    const delayMs = intervalMs % SHARED_TICK_MS === 0 ? untilSharedTickMs() : 0;
    return repeat(intervalMs, task, performance.now() + delayMs + intervalMs);
  },
};

/** The time until ALIGNED_SCHEDULER's next tick. A timer for the last may have fired early. */
export function untilSharedTickMs(): number {
  const sinceMs = (performance.now() + TIMER_EARLY_MS_MAX) % SHARED_TICK_MS;
  return SHARED_TICK_MS - sinceMs + TIMER_EARLY_MS_MAX;
}

/**
 * Runs `task` at most every `intervalMs`, in turns that something else has caused. It neither wakes
 * the process nor keeps it alive.
 */
export function whileAwake(intervalMs: number, task: () => void): void {
  let ranMs = performance.now();
  const look = (): void => {
    setImmediate(look).unref();
    const nowMs = performance.now();
    if (nowMs - ranMs < intervalMs) return;
    ranMs = nowMs;
    task();
  };
  look();
}

/** Waits in several steps if the delay is too long for one timer. */
function after(delayMs: number, task: () => void): Cancel {
  if (delayMs > TIMER_MS_MAX) {
    let cancel = after(TIMER_MS_MAX, () => {
      cancel = after(delayMs - TIMER_MS_MAX, task);
    });
    return () => cancel();
  }
  const timer = setTimeout(task, delayMs);
  return () => clearTimeout(timer);
}

/**
 * setInterval measures each interval from the start of the last run. On a busy machine that drift
 * would make a ten-tick election timeout one tick longer than a Go member's. This keeps a fixed
 * schedule and skips missed runs, like Go's time.Ticker: a member that was paused must not conclude
 * that its leader was silent the whole time.
 */
function repeat(intervalMs: number, task: () => void, firstDueMs: number): Cancel {
  let dueMs = firstDueMs;
  let timer: NodeJS.Timeout | undefined;
  let isCancelled = false;
  const plan = (): void => {
    const delayMs = Math.max(1, dueMs - performance.now());
    timer = delayMs > TIMER_MS_MAX ? setTimeout(plan, TIMER_MS_MAX) : setTimeout(run, delayMs);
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

/** The result of `work`, or undefined if it takes longer than `limitMs`. It is not canceled. */
export function within<T>(limitMs: number, work: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const cancel = PROCESS_SCHEDULER.after(limitMs, () => resolve(undefined));
    work.then(resolve, reject).finally(cancel);
  });
}
