// Limits of the node, such as queue sizes and timeouts, each with its reason.

/**
 * Proposals waiting for their apply. A stalled disk must not let memory grow without end; 100,000
 * small requests are about 100 MB, and no client count we know needs more in flight.
 */
export const PENDING_PROPOSALS_MAX = 100_000;

/**
 * Added to twice the election timeout to give the time a request may take. etcd: config.go
 * ReqTimeout.
 */
export const REQUEST_TIMEOUT_BASE_MS = 5000;

/**
 * Slice length for work that a client is waiting for, such as large ranges and watcher catch-up.
 */
export const BACKGROUND_SLICE_MS = 4;

/**
 * Slice length for compaction and hashing. It is half as long, because on an overloaded machine
 * preemption doubles a slice's duration.
 */
export const HOUSEWORK_SLICE_MS = 2;

/** Longer stalls defer the expiry of leases. Shorter ones are normal on a busy machine. */
export const LEASE_PAUSE_AFTER_MS = 500;
