// Limits of etcdutl.

/** Rows passed from reader to writer per batch, balancing overhead against memory. */
export const ROWS_PER_BATCH = 1_000;

/** How often defrag and migrate check whether the member has stopped. */
export const LOCK_LOOK_MS = 100;
