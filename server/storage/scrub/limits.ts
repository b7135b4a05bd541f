// The limits of scrubbing.

/** Rows verified in one step. Their values stay inside RocksDB, so large ones take no memory. */
export const SCRUB_ROWS = 128;

/** Bytes of a file verified in one turn of the event loop: a millisecond or two. */
export const SCRUB_SLICE_BYTES: number = 256 * 1024;

/** Read ahead on the thread pool. The readers on the event loop take up to 1 MiB at once. */
export const SCRUB_AHEAD_BYTES: number = 3 * 1024 * 1024;

/** Covers the index, properties and footer of the largest table. */
export const TABLE_TAIL_BYTES: number = 1024 * 1024;

/** A scheduled scrub rests this many times as long as it works, and so takes 2 % of one core. */
export const SCRUB_PAUSE_FACTOR = 49;

/** The same for the corruption check, whose result the leader waits for. */
export const CHECK_PAUSE_FACTOR = 3;

/** Caps the pause, so that a step delayed by other work does not stall a pass for minutes. */
export const SCRUB_PAUSE_MS_MAX = 5000;

/** How often the scrubber looks for new tables and for a pass that is due. */
export const SCRUB_POLL_MS = 1000;

/**
 * Minimum delay before a pass after a start, while the member catches up, or after a failed pass.
 */
export const SCRUB_DELAY_MS = 60_000;

/** A restart repeats at most this much of a pass. */
export const SCRUB_SAVE_MS = 5000;
