// Timeouts and limits for calls to members, each with its reason.

/** Detects an unreachable member before the round's deadline expires. */
export const DIAL_TIMEOUT_MS = 1_500;

/**
 * A login waits for a quorum and for other logins. A round has little more time than this, and
 * retries.
 */
export const LOGIN_TIMEOUT_MS = 3_000;

/**
 * How long user state is cached, since each read costs a log entry. Manual changes are reverted
 * within this time.
 */
export const USERS_AGE_MS = 60_000;

/** A member answers from memory. One that is down delays each EtcdUser by this much. */
export const USAGE_TIMEOUT_MS = 1000;
