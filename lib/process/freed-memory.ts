// Returns freed memory to the system when a process nears its limit. glibc keeps the most that each
// of its arenas has ever needed, which is hundreds of megabytes once RocksDB compresses.

import { cLibrary } from './c-library.ts';
import { residentBytes } from './garbage.ts';
import {
  GROWTH_BYTES_PER_MS,
  TIGHT_MEMORY_FRACTION,
  TRIM_POLL_MS_MAX,
  TRIM_POLL_MS_MIN,
  TRIM_STEP_FRACTION,
} from './limits.ts';
import { setTimeout } from './real-timers.ts';

/** Decides when. Returned pages cost a fault when they are used again, so not without need. */
export class TrimPace {
  readonly #limitBytes: number;
  /** The smallest size since the last trim began. */
  #leastBytes = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  /** A process whose memory is all in use is trimmed again only after it has grown. */
  isDue(sizeBytes: number): boolean {
    const leastBytes = Math.min(this.#leastBytes, sizeBytes);
    const isDue =
      sizeBytes >= TIGHT_MEMORY_FRACTION * this.#limitBytes &&
      sizeBytes >= leastBytes + TRIM_STEP_FRACTION * this.#limitBytes &&
      sizeBytes < Infinity;
    this.#leastBytes = isDue ? sizeBytes : leastBytes;
    return isDue;
  }

  /** The time in which the process cannot grow far beyond the size for a trim. */
  pauseMs(sizeBytes: number): number {
    const roomBytes = TIGHT_MEMORY_FRACTION * this.#limitBytes - sizeBytes;
    return Math.min(Math.max(TRIM_POLL_MS_MIN, roomBytes / GROWTH_BYTES_PER_MS), TRIM_POLL_MS_MAX);
  }
}

export function returnFreedMemory(limitBytes: number): void {
  const pace = new TrimPace(limitBytes);
  const poll = (): void => {
    const sizeBytes = residentBytes();
    if (!pace.isDue(sizeBytes)) setTimeout(poll, pace.pauseMs(sizeBytes)).unref();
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
