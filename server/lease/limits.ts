// Limits and intervals of leases.

/** Longest time to live in seconds. etcd: server/lease/lessor.go MaxLeaseTTL. */
export const LEASE_TTL_SECONDS_MAX = 9_000_000_000;

/**
 * Expiries per second above which a new leader spreads them out. One expiry pass returns half as
 * many. etcd: defaultLeaseRevokeRate.
 */
export const LEASES_REVOKED_PER_SECOND = 1000;

/**
 * An expired lease that still exists after this long is reported again, because its revocation was
 * lost. etcd: defaultExpiredleaseRetryInterval.
 */
export const EXPIRED_RETRY_MS = 3000;

/**
 * The checkpoint interval. Only leases with a longer TTL are checkpointed. etcd:
 * defaultLeaseCheckpointInterval.
 */
export const CHECKPOINT_INTERVAL_MS: number = 5 * 60 * 1000;

/**
 * Shards of the lease table, a power of two. With a million leases each holds about 4000 and grows
 * in under a millisecond; a single Map would pause for 100 ms.
 */
export const LEASE_SHARDS = 256;

/** Shards of the key table, for the same reason. A power of two. */
export const KEY_SHARDS = 256;

/**
 * Keys per shard: an item number has 22 bits for the place and 8 for the shard, a billion keys in
 * total.
 */
export const KEYS_PER_SHARD_MAX: number = 1 << 22;

/** Leases that are visited in one step of a promotion or a listing: a millisecond or two. */
export const LEASE_STEP_COUNT = 2000;

/** Keys of a lease that are visited in one step: about half a millisecond. */
export const WALK_STEP_KEYS = 1000;

/** Checking fewer keys costs less than keeping a count of them. */
export const COUNTED_KEYS_MIN = 16;

/**
 * Sets of permissions that a lease keeps a count for. Each costs a lookup when a key is attached.
 */
export const COUNTED_SETS_MAX = 32;

/** Memory for a lease without keys, with its record in the store: measured with 200,000. */
export const LEASE_BYTES = 550;
