// Owns the limits of log lines.

/**
 * Equal log lines of one second: the first hundred are written, then each hundredth. etcd: zap's
 * sampling.
 */
export const LOG_LINES_PER_SECOND = 100;

/** Different messages counted for that; above it, lines of a flood are not told apart. */
export const LOG_MESSAGES_COUNTED_MAX = 4096;

/**
 * Of a line in the journal: a datagram holds about 200 kB, and what is longer would have to go
 * through a file.
 */
export const JOURNAL_MESSAGE_BYTES_MAX: number = 128 * 1024;

/** Largest difference between time stamps and the wall clock before they follow it again. */
export const DRIFT_MS_MAX = 2;

/**
 * Longest step back of the wall clock that time stamps wait out, so that lines stay in order; a
 * longer one they follow.
 */
export const STEP_BACK_MS_MAX = 1000;

/** Characters of one field: room for the text of a slow request. Clients choose names. */
export const LOG_FIELD_LENGTH_MAX = 20_000;

/** Audit lines that may wait for the disk: about 50,000. Requests in flight may double it. */
export const AUDIT_BUFFER_BYTES: number = 8 * 1024 * 1024;

/** Audit lines are collected for so long, and a killed member loses them. */
export const AUDIT_FLUSH_MS = 50;

/** Between two attempts to write to a full disk. */
export const AUDIT_RETRY_MS = 200;

/** How long a stop waits for the audit log. */
export const AUDIT_CLOSE_MS = 2000;

/** Audit lines are collected in buffers of this size: mostly one for each write. */
export const AUDIT_PIECE_BYTES: number = 1024 * 1024;

/** One is filled while the other is written. */
export const AUDIT_SPARE_PIECES = 2;
