// The limits of reviews and repairs.

/** A read error of shared storage often passes within this time, so a second look waits for it. */
export const RECHECK_PAUSE_MS = 500;

/**
 * The wait between two reviews of a damaged store doubles within these bounds. It is also at least
 * REVIEW_PAUSE_FACTOR times as long as the last review, which may read gigabytes.
 */
export const REVIEW_MS_MIN = 1000;
export const REVIEW_MS_MAX = 30_000;
export const REVIEW_PAUSE_FACTOR = 3;

/** The wait after a failed repair doubles within these bounds, since each one loads a peer. */
export const RETRY_MS_MIN = 1000;
export const RETRY_MS_MAX = 60_000;

/** A disk that needs more repairs than this in a day has to be replaced. */
export const REPAIRS_MAX = 5;
export const REPAIR_SPAN_MS: number = 24 * 60 * 60 * 1000;

/** How often a damaged member asks whether its peers can repair it. */
export const SURVEY_INTERVAL_MS = 500;

/** Unlike a wrong checksum, a read error may pass, so it gets ten seconds before a repair. */
export const READ_ERROR_SURVEYS = 20;

/** Free space for a copy, per byte of the peer's database: its tables, and some of its logs. */
export const COPY_SPACE_FACTOR = 1.25;
