// A timer for judging whether another process answers in time. It counts only the time in which
// this process could have read the answer.
//
// It advances in ticks, and a late tick counts only up to a bound. Each tick takes
// a turn of the event loop, in which all waiting input is read. So the timer is exact while the
// process keeps up, slows down with a process that is throttled or paused, and always ends.

/** Most answers arrive within the first tick of a timer that counts attended time. */
const ATTENDING_TICK_MS = 25;
/**
 * The most that a tick counts for. It covers one period of a CPU limit, so a throttled process that
 * keeps up with its input still notices a slow answer. A second has at least eight turns.
 */
const ATTENDING_TICK_MS_MAX = 125;

export interface Timers {
  nowMs(): number;
  /** Calls back once. The returned function cancels the call. */
  after(delayMs: number, call: () => void): () => void;
}

/** Calls back once, after `delayMs` or later. The returned function cancels the call. */
export function afterAttending(
  timers: Timers,
  delayMs: number,
  call: () => void,
  tickMsMax: number = ATTENDING_TICK_MS_MAX,
): () => void {
  let cancel: () => void;
  const tick = (leftMs: number): void => {
    const [tickMs, sinceMs] = [Math.min(leftMs, ATTENDING_TICK_MS), timers.nowMs()];
    cancel = timers.after(tickMs, () => {
      // The clock may have been set back.
      const passedMs = Math.max(timers.nowMs() - sinceMs, tickMs);
      const restMs = leftMs - Math.min(passedMs, tickMsMax);
      if (restMs > 0) tick(restMs);
      else call();
    });
  };
  tick(delayMs);
  return () => cancel();
}
