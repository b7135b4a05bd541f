// Limits and timeouts of the proxies.

/**
 * A member that does not accept a connection in this time is skipped. etcd: the gateway uses the
 * system timeout, which blocks the client for two minutes.
 */
export const DIAL_TIMEOUT_MS = 5_000;

/** Grace period for in-flight calls at shutdown, the same as on a member. */
export const CALLS_GRACE_MS = 5_000;
