// The operator's shutdown timeouts.

/** Time for running rounds to finish: well under a Pod's 30 s grace period. */
export const STOP_MS_MAX = 15_000;

/** How long events may take to be written at the end. */
export const FLUSH_MS_MAX = 3_000;

/** The same after losing the Lease. Writing events is harmless, but the process must exit soon. */
export const LOST_FLUSH_MS_MAX = 1_000;
