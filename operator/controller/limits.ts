// The bounds of the controller, each with its reason.

/** A member that does not answer must not hold up the round of a cluster. */
export const STATUS_DEADLINE_MS = 2_000;
/** Reads of single objects: a busy API server takes seconds, and no round can do without them. */
export const KUBE_READ_DEADLINE_MS = 10_000;
/** A status passes admission webhooks like any write, and the API server allows them 34 s. */
export const STATUS_WRITE_DEADLINE_MS = 40_000;
/** An action on an object is at most a read and two such writes. */
export const KUBE_ACTION_DEADLINE_MS = 90_000;
/** The member list is linearizable: it waits for an election at most. */
export const MEMBER_LIST_DEADLINE_MS = 4_000;
export const MEMBERSHIP_CHANGE_DEADLINE_MS = 7_000;

/** Hashing reads all keys, which takes seconds per gigabyte. The member has no clients yet. */
export const RESTORED_HASH_DEADLINE_MS = 30_000;

/**
 * How often a reconciled user is checked for manual changes. Each check costs a few log entries and
 * a password verification.
 */
export const USER_POLL_MS = 300_000;

/** The same for a user with limits or quotas, whose usage people watch in its status. */
export const LIMITED_USER_POLL_MS = 60_000;
/**
 * The longest time between two rounds for a cluster's users. Each reads the password Secrets, so
 * this plus USER_SECRET_AGE_MS is how long a new password waits: less than a minute.
 */
export const USER_ROUND_MS = 30_000;
/** The delay before the round that verifies a change. */
export const USER_RETRY_MS = 1_000;
/**
 * Watches report what a user usually waits for (its cluster or username). This polls for the rest.
 */
export const USER_WAIT_MS = 10_000;
