// Returns freed memory to the system: after a quiet interval, and at once near the memory limit.
// glibc keeps the most that each arena has ever needed, which can be hundreds of megabytes.

import { performance } from 'node:perf_hooks';
import { cLibrary } from './c-library.ts';
import { residentBytes } from './garbage.ts';
import {
  BUSY_LOOP_FRACTION,
  GROWTH_BYTES_PER_MS,
  TIGHT_MEMORY_FRACTION,
  TRIM_INTERVAL_MS,
  TRIM_POLL_MS_MIN,
  TRIM_STEP_FRACTION,
} from './limits.ts';
import { setTimeout } from './real-timers.ts';

/** Decides when. Returned pages cost a fault when they are used again, so not when busy. */
export class TrimPace {
  readonly #limitBytes: number;
  /** The smallest size since the last trim began. */
  #leastBytes = 0;
  /** The sum of the pauses in this interval, and the event loop's busy time at its start. */
  #pausedMs = 0;
  #busyMs = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  /** A process whose memory is all in use is trimmed early only after it has grown. */
  isDue(sizeBytes: number, busyMs: number): boolean {
    const leastBytes = Math.min(this.#leastBytes, sizeBytes);
    const isTight =
      sizeBytes >= TIGHT_MEMORY_FRACTION * this.#limitBytes &&
      sizeBytes >= leastBytes + TRIM_STEP_FRACTION * this.#limitBytes &&
      sizeBytes < Infinity;
    const isOver = this.#pausedMs >= TRIM_INTERVAL_MS;
    const isQuiet = busyMs - this.#busyMs < BUSY_LOOP_FRACTION * this.#pausedMs;
    const isDue = isTight || (isOver && isQuiet);
    if (isTight || isOver) [this.#pausedMs, this.#busyMs] = [0, busyMs];
    this.#leastBytes = isDue ? sizeBytes : leastBytes;
    return isDue;
  }

  /** Begins a pause, in which the process cannot grow far beyond the size for a trim. */
  pauseMs(sizeBytes: number): number {
    const roomBytes = TIGHT_MEMORY_FRACTION * this.#limitBytes - sizeBytes;
    const safeMs = Math.max(TRIM_POLL_MS_MIN, roomBytes / GROWTH_BYTES_PER_MS);
    const pauseMs = Math.min(safeMs, TRIM_INTERVAL_MS);
    this.#pausedMs += pauseMs;
    return pauseMs;
  }
}

export function returnFreedMemory(limitBytes: number): void {
  const pace = new TrimPace(limitBytes);
  const poll = (): void => {
    const sizeBytes = residentBytes();
    // Unlike processor time, this includes the waits under a CPU limit.
    const busyMs = performance.eventLoopUtilization().active;
    if (!pace.isDue(sizeBytes, busyMs)) setTimeout(poll, pace.pauseMs(sizeBytes)).unref();
    else {
      try {
        cLibrary().trimLater(poll);
      } catch {
        // Another allocator, or koffi is not installed.
      }
    }
  };
  poll();
}
