// Owns the numbers by which the process tunes its garbage collector.

/** A heap up to this size is small: what 20 MB grow to, with the young generation. */
export const SMALL_HEAP_BYTES_MAX: number = 128 << 20;

/** How often unused buffers are looked for: the network brings up to 10 MB in this time. */
export const GARBAGE_LOOK_MS = 20;

/** Below this part of the memory limit, unused buffers are not worth a full collection. */
export const TIGHT_MEMORY_RATIO = 0.75;

/** From this size on, a freed buffer goes back to the system. Those of sockets are smaller. */
export const RETURNED_BUFFER_BYTES_MIN: number = 256 << 10;

/** Leaves a heap of 20 MB the 64 MB of new buffers after which V8 collects in any case. */
export const SMALL_HEAP_GROWTH_PERCENT = 400;

/** V8's limit is half of a container's: one of less than 1 GiB has no memory to spare. */
export const HEAP_LIMIT_BYTES_MIN: number = 512 << 20;

/** Between two looks at the heap: a burst of watchers adds some 70 MB a second. */
export const HEAP_LOOK_MS = 500;

/** Terms of a failpoint are a line. */
export const FAILPOINT_TERMS_BYTES_MAX = 4096;

/** How often the event loop signals the watchdog, and the watchdog checks. */
export const WATCHDOG_BEAT_MS = 250;

/** A shorter block of the event loop may be a garbage collection on a busy machine. */
export const BLOCKED_MS_MIN = 2000;
