// Limits of the HTTP routes.

/**
 * Longest CPU or allocation profile: profiling slows the process, so a forgotten request must end.
 */
export const PROFILE_SECONDS_MAX = 300;

/** Default profile duration, the same as for Go's CPU profile. */
export const PROFILE_SECONDS_DEFAULT = 30;

/**
 * Average bytes between two samples of an allocation profile. The inspector's default, cheap enough
 * to leave on.
 */
export const HEAP_SAMPLE_BYTES = 32_768;

/** Number of recent GC pauses used for quantiles. Go also keeps 256. */
export const PAUSES_MAX = 256;

/**
 * A hung disk can occupy the whole thread pool. The metrics that report it then go uncompressed.
 */
export const GZIP_WAIT_MS_MAX = 500;

/** The mean time between samples of the event loop's delay: a hundred per scrape, at no cost. */
export const LOOP_SAMPLE_MS = 250;
