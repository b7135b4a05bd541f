// Owns how V8 collects garbage here, as far as it can be told at run time; the size of the young
// generation cannot, see bin/etcd.
//
// By default helper threads take part in a collection of the young generation, and the event loop
// waits for the last of them. Where there is more to do than processors, a helper waits for its
// turn in the middle of a pause, and a pause of 2 ms can last 90. Collections of the old generation
// keep their helpers: they are rare, and take twice as long without. --no-parallel-marking must
// stay out: V8 11.3 ends with a failed check when it marks beside the program.
//
// V8 lets a heap grow by a share of its size between full collections, and counts buffers in. Ours
// has 20 MB, since keys and values are outside it, so a busy member would collect it twice a
// second. Letting a small heap grow further costs 30 MB and saves processor time.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { setInterval } from '../../lib/process/real-timers.ts';
import {
  HEAP_LIMIT_BYTES_MIN,
  HEAP_LOOK_MS,
  SMALL_HEAP_BYTES_MAX,
  SMALL_HEAP_GROWTH_PERCENT,
} from './limits.ts';

/** To be called before there is anything to collect. */
export function setCollectorFlag(memoryLimitBytes: number): void {
  setFlagsFromString('--no-parallel-scavenge');
  // 0 leaves it to V8.
  let percent = 0;
  setInterval(() => {
    const { used_heap_size: usedBytes, heap_size_limit: limitBytes } = getHeapStatistics();
    const mayGrow =
      usedBytes <= SMALL_HEAP_BYTES_MAX &&
      Math.min(limitBytes, memoryLimitBytes / 2) >= HEAP_LIMIT_BYTES_MIN;
    const wanted = mayGrow ? SMALL_HEAP_GROWTH_PERCENT : 0;
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  }, HEAP_LOOK_MS).unref();
}
