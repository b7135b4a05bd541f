// Limits for fairness between users.

/** A request costs 1, plus 1 per this many bytes, which take as long as a small put. */
export const COST_UNIT_BYTES = 4096;

/** The cost that one user may start per turn while others are active: about 0.1 ms. */
export const TURN_COST = 8;

/**
 * The cost that one user may have in progress, and thus ahead of another's request. A user may also
 * start this much every PACE_MS, so that a slow disk or network does not starve it.
 */
export const WINDOW_COST = 16;
export const PACE_MS = 1;

/**
 * For this long after a request from an otherwise idle user, backlogged writes start at only
 * YIELDING_COST per PACE_MS. A busy disk would delay the quiet user in any order.
 */
export const QUIET_MS = 250;
export const YIELDING_COST = 12;

/** The longest that a write yields, so that yielding does not cap a user's throughput. */
export const YIELD_MS_MAX = 100;

/** This many response bytes cost as much as one request. */
export const RESPONSE_UNIT_BYTES: number = 8 * COST_UNIT_BYTES;

/**
 * Stream messages of one user in a turn while others are active, under a millisecond of each kind.
 * Even with turns of 10 ms, that renews 50,000 leases a second.
 */
export const TURN_MESSAGES = { renewal: 512, other: 64 } as const;

/**
 * The total cost in progress for all users. It is below the apply lag at which writes are refused.
 */
export const RUNNING_COST_MAX = 4096;

/** The limit for a single active user: half of the maximum pending proposals. */
export const LONE_RUNNING_COST_MAX = 50_000;

/** A user counts as active for this long after a request, which covers polling clients. */
export const ACTIVE_MS = 10_000;

/** The same for root, whose periodic checks must not slow down a lone user all the time. */
export const ROOT_ACTIVE_MS = 1000;

/** The memory of a queued call, excluding its message. */
export const QUEUED_CALL_BYTES = 1024;

/**
 * Refusals per user that are sent immediately. Further ones are delayed, to slow down retry loops.
 */
export const PROMPT_REFUSALS_PER_SECOND = 100;

/** Interval between batches of delayed refusals. */
export const REFUSAL_INTERVAL_MS = 5;

/** The delay that refusals settle at, however many wait: within any usual timeout. */
export const REFUSAL_DELAY_MS = 1000;

/** Interval between sweeps of idle addresses, deleted users and ended streams. */
export const SWEEP_INTERVAL_MS = 1000;

/** Unfinished gRPC requests of callers who have not logged in. A login has a hundred bytes. */
export const ANONYMOUS_BODY_BYTES_MAX: number = 16 * 1024 * 1024;

/** Users and prefixes with series of their own: about a thousand series in all. */
export const LABELS_MAX = 100;

/** A longer user name does not become a label. */
export const LABEL_LENGTH_MAX = 256;

/** How often a listing checks whether all quotas are measured. */
export const MEASURED_POLL_MS = 20;
