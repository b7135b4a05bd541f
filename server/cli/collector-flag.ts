// Tunes V8's garbage collector at run time. The young generation's size must be set at launch; see
// bin/etcd.
//
// By default, helper threads join young-generation collections and the event loop waits for all of
// them. On an overloaded machine a descheduled helper can stretch a 2 ms pause to 90 ms.
// Old-generation collections keep their helpers, because they are rare and take twice as long
// without. Do not add --no-parallel-marking: V8 11.3 then fails a check during concurrent marking.
//
// V8 allocates in the old generation where the objects of an earlier burst have outlived a
// collection. Those of requests then stay until a full collection, with all that they refer to:
// young collections take twice as long, and a busy member takes 80 MB more.
//
// V8 lets a heap grow by a share of its size between full collections, and counts buffers in. Ours
// has 20 MB, since keys and values are outside it, so a busy member would collect it twice a
// second. Letting a small heap grow further costs 30 MB and saves processor time.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { MemoryBudget } from '../../lib/base/memory-budget.ts';
import { setInterval } from '../../lib/process/real-timers.ts';

/** A heap up to this size is small. A 20 MB heap grows to it, including the young generation. */
const SMALL_HEAP_BYTES_MAX = 128 << 20;

/** Lets a 20 MB heap allocate the 64 MB of buffers after which V8 collects anyway. */
const SMALL_HEAP_GROWTH_PERCENT = 400;

/** V8's limit is half the container's. A container below 512 MiB has no memory to spare. */
const HEAP_LIMIT_BYTES_MIN = 256 << 20;

/** Interval between heap checks. A burst of watchers adds about 70 MB a second. */
const HEAP_POLL_MS = 500;

export function setCollectorFlag(budget: MemoryBudget): void {
  setFlagsFromString('--no-parallel-scavenge');
  setFlagsFromString('--no-allocation-site-pretenuring');
  // 0 leaves it to V8.
  let percent = 0;
  setInterval(() => {
    const { used_heap_size: usedBytes, heap_size_limit: limitBytes } = getHeapStatistics();
    const mayGrow =
      usedBytes <= SMALL_HEAP_BYTES_MAX &&
      Math.min(limitBytes, budget.limitBytes / 2) >= HEAP_LIMIT_BYTES_MIN;
    const wanted = mayGrow ? SMALL_HEAP_GROWTH_PERCENT : 0;
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  }, HEAP_POLL_MS).unref();
}
