// Limits that several services share.

/**
 * Responses with more rows (up to 0.5 us each) or bytes (up to 1 ms per newly allocated megabyte)
 * are encoded in pieces.
 */
export const RESPONSE_ROWS_AT_ONCE = 10_000;
export const RESPONSE_BYTES_AT_ONCE: number = 4 * 1024 * 1024;

/**
 * Total operations and comparisons in a transaction, including nested ones, unless three times
 * --max-txn-ops is higher. etcd's per-level limit admits a hundred thousand, which take seconds
 * just to validate.
 */
export const TXN_OPS_IN_ALL_MAX = 10_000;

/**
 * The TTL of the lease granted for a lock or campaign without one. etcd:
 * client/v3/concurrency/session.go.
 */
export const SESSION_TTL_SECONDS = 60;

/** The most calls that are redirected in one turn: a few milliseconds of work. */
export const REDIRECTS_PER_TICK = 2000;
