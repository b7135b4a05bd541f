// The numbers behind fairness between users, each with its reason.

/** A request costs 1, and 1 more for so many bytes: they take as long as a small put. */
export const COST_UNIT_BYTES = 4096;

/** What one user may start in a turn of the event loop while others are active: about 0.1 ms. */
export const TURN_COST = 8;

/**
 * What one user may have in progress, and so ahead of another's request. A user may start as much
 * again in each PACE_MS, so that a slow disk or network does not starve it.
 */
export const WINDOW_COST = 16;
export const PACE_MS = 1;

/**
 * For so long after the request of a user who had none in progress, a backlog of writes starts only
 * at YIELDING_COST in each PACE_MS. A busy disk would delay the quiet user whatever the order.
 */
export const QUIET_MS = 250;
export const YIELDING_COST = 12;

/** No write waits longer for that reason, so that it does not cap the rate a user can offer. */
export const YIELD_MS_MAX = 100;

/** So many bytes of a response cost as much as a request. */
export const RESPONSE_UNIT_BYTES: number = 8 * COST_UNIT_BYTES;

/**
 * Stream messages of one user in a turn while others are active, under a millisecond of each kind.
 * Even with turns of 10 ms, that renews 50,000 leases a second.
 */
export const TURN_MESSAGES = { renewal: 512, other: 64 } as const;

/** What all users may have in progress; below the apply lag at which writes are refused. */
export const RUNNING_COST_MAX = 4096;

/** The same for a user who is alone: half of the proposals that may wait. */
export const LONE_RUNNING_COST_MAX = 50_000;

/** A user counts as active for so long after a request. Covers clients that poll. */
export const ACTIVE_MS = 10_000;

/** The same for root, whose periodic checks must not slow down a lone user all the time. */
export const ROOT_ACTIVE_MS = 1000;

/** Memory of a queued call beside its message. */
export const QUEUED_CALL_BYTES = 1024;

/** Refusals of one user that are sent at once. A client that retries in a loop gets more later. */
export const PROMPT_REFUSALS_PER_SECOND = 100;

/** Between two delayed refusals of a user. */
export const REFUSAL_INTERVAL_MS = 5;

/** The delay that refusals settle at, however many wait: within any usual timeout. */
export const REFUSAL_DELAY_MS = 1000;

/** Between two removals of idle addresses, deleted users and ended streams. */
export const SWEEP_INTERVAL_MS = 1000;

/** Unfinished gRPC requests of callers who have not logged in. A login has a hundred bytes. */
export const ANONYMOUS_BODY_BYTES_MAX: number = 16 * 1024 * 1024;

/** Users and prefixes with series of their own: about a thousand series in all. */
export const LABELS_MAX = 100;

/** A longer user name does not become a label. */
export const LABEL_LENGTH_MAX = 256;

/** How often a listing checks whether all quotas are measured. */
export const MEASURED_POLL_MS = 20;
