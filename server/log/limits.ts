// Limits of the log and the audit log.

/**
 * Of identical messages in one second, the first hundred are written, then every hundredth. etcd:
 * zap's sampling.
 */
export const LOG_LINES_PER_SECOND = 100;

/** Distinct messages that the sampler tracks. Further ones share one counter. */
export const LOG_MESSAGES_COUNTED_MAX = 4096;

/** Maximum size of a journal message. A datagram holds about 200 kB, and more would need a file. */
export const JOURNAL_MESSAGE_BYTES_MAX: number = 128 * 1024;

/** Maximum drift of timestamps from the wall clock before they are resynchronized. */
export const DRIFT_MS_MAX = 2;

/**
 * Timestamps pause during a backward clock step up to this size, so that lines stay in order. They
 * follow larger steps.
 */
export const STEP_BACK_MS_MAX = 1000;

/**
 * Maximum characters in a field, since clients control some values. It fits the text of a slow
 * request.
 */
export const LOG_FIELD_LENGTH_MAX = 20_000;

/** Audit lines that may wait for the disk: about 50,000. Requests in flight may double it. */
export const AUDIT_BUFFER_BYTES: number = 8 * 1024 * 1024;

/** How long audit lines are buffered. A killed member loses them. */
export const AUDIT_FLUSH_MS = 50;

/** Delay between attempts to write to a full disk. */
export const AUDIT_RETRY_MS = 200;

/** How long a stop waits for the audit log. */
export const AUDIT_CLOSE_MS = 2000;

/** Audit lines are collected in buffers of this size: mostly one for each write. */
export const AUDIT_PIECE_BYTES: number = 1024 * 1024;

/** One is filled while the other is written. */
export const AUDIT_SPARE_PIECES = 2;
