// Timeouts and intervals of the v2 commands.

/** Long enough for most networks; etcd's. */
export const DIAL_TIMEOUT_MS = 30_000;

/** The health check timeout per member. etcd has none. */
export const HEALTH_TIMEOUT_MS = 5_000;

/** The interval of `cluster-health --forever`. Same as etcd. */
export const HEALTH_INTERVAL_MS = 10_000;
