// Limits and intervals of leases.

/**
 * Expiries per second above which a new leader spreads them out. One expiry pass returns half as
 * many. etcd: defaultLeaseRevokeRate.
 */
export const LEASES_REVOKED_PER_SECOND = 1000;

/** Shards of the key table, for the same reason. A power of two. */
export const KEY_SHARDS = 256;

/** Leases that are visited in one step of a promotion or a listing: a millisecond or two. */
export const LEASE_STEP_COUNT = 2000;
