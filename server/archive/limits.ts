// Limits and intervals of the archive.

/**
 * Maximum files to list in an archive that is never pruned. That is a thousand requests for each
 * survey, and two months of writes at the default interval.
 */
export const SURVEY_FILES_MAX = 1_000_000;
/** The most memory that a listed file takes: an encrypted segment, in a folder. */
export const SURVEYED_FILE_BYTES = 40;

/**
 * A larger backward step means that the clock was set or differs between members. NTP corrections
 * are smaller.
 */
export const CLOCK_STEP_MS_MAX = 2_000;
