// Adds up the time that this thread spends on output: writing to sockets, reading events for
// watchers that are behind, and forced collections of their garbage. The apply queue tells this
// time from other work that makes a turn long.

let totalUs = 0;

export function noteOutputTime(tookMs: number): void {
  totalUs += Math.round(1000 * tookMs);
}

/** Whole microseconds, so that a difference does not depend on what was added before. */
export function outputTimeUs(): number {
  return totalUs;
}
