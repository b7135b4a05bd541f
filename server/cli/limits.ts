// Limits for garbage collection, helper threads, failpoints and the watchdog.

/** A heap up to this size is small. A 20 MB heap grows to it, including the young generation. */
export const SMALL_HEAP_BYTES_MAX: number = 128 << 20;

/** Lets a 20 MB heap allocate the 64 MB of buffers after which V8 collects anyway. */
export const SMALL_HEAP_GROWTH_PERCENT = 400;

/** V8's limit is half the container's. A container below 512 MiB has no memory to spare. */
export const HEAP_LIMIT_BYTES_MIN: number = 256 << 20;

/** Interval between heap checks. A burst of watchers adds about 70 MB a second. */
export const HEAP_POLL_MS = 500;

/**
 * Added to the nice value of helper threads. Beside a busy event loop they still get a quarter of a
 * processor. A flush needs a tenth to keep up, and would stall writes with less.
 */
export const HELPER_PRIORITY = 5;

/** Terms of a failpoint are a line. */
export const FAILPOINT_TERMS_BYTES_MAX = 4096;

/** How often the event loop signals the watchdog, and the watchdog checks. */
export const WATCHDOG_BEAT_MS = 250;

/** A shorter block of the event loop may be a garbage collection on a busy machine. */
export const BLOCKED_MS_MIN = 2000;
