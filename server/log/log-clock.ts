// Formats log timestamps like etcd: UTC with microseconds.

/** Maximum drift of timestamps from the wall clock before they are resynchronized. */
const DRIFT_MS_MAX = 2;

/**
 * Timestamps pause during a backward clock step up to this size, so that lines stay in order. They
 * follow larger steps.
 */
const STEP_BACK_MS_MAX = 1000;

let offsetMs = Date.now() - performance.now();
let lastMs = Number.NEGATIVE_INFINITY;

/**
 * Returns a time such as "2026-11-20T07:00:00.123456Z". The wall clock has only milliseconds, so
 * this uses the monotonic clock plus an offset, which is updated when the wall clock changes.
 */
export function logTimestamp(): string {
  const timeMs = nowMs();
  const wholeMs = Math.floor(timeMs);
  const micros = Math.floor((timeMs - wholeMs) * 1000);
  return `${new Date(wholeMs).toISOString().slice(0, -1)}${String(micros).padStart(3, '0')}Z`;
}

function nowMs(): number {
  const earlierMs = performance.now();
  const wallMs = Date.now();
  const monotonicMs = performance.now();
  // If the thread was descheduled between the readings, they cannot be compared.
  const isOneMoment = monotonicMs - earlierMs < DRIFT_MS_MAX / 2;
  const isOff = Math.abs(wallMs - monotonicMs - offsetMs) > DRIFT_MS_MAX;
  if (isOneMoment && isOff) offsetMs = wallMs - monotonicMs;
  const timeMs = monotonicMs + offsetMs;
  const isStepBack = timeMs < lastMs && lastMs - timeMs < STEP_BACK_MS_MAX;
  lastMs = isStepBack ? lastMs : timeMs;
  return lastMs;
}
