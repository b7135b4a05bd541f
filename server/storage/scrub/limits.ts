// The limits of scrubbing.

/** Rows verified in one step. Their values stay inside RocksDB, so large ones take no memory. */
export const SCRUB_ROWS = 128;

/** Bytes of a file verified in one turn of the event loop: a millisecond or two. */
export const SCRUB_SLICE_BYTES: number = 256 * 1024;

/** Read ahead on the thread pool. The readers on the event loop take up to 1 MiB at once. */
export const SCRUB_AHEAD_BYTES: number = 3 * 1024 * 1024;

/** Covers the index, properties and footer of the largest table. */
export const TABLE_TAIL_BYTES: number = 1024 * 1024;
