// The limits of reviews and repairs.

/** A read error of shared storage often passes within this time, so a second look waits for it. */
export const RECHECK_PAUSE_MS = 500;

/** A disk that needs more repairs than this in a day has to be replaced. */
export const REPAIRS_MAX = 5;
export const REPAIR_SPAN_MS: number = 24 * 60 * 60 * 1000;

/** How often a damaged member asks whether its peers can repair it. */
export const SURVEY_INTERVAL_MS = 500;
