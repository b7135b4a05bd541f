// The bounds of the controller, each with its reason.

/** controller-runtime's exponential backoff. */
export const BACKOFF_MS_MIN = 5;
export const BACKOFF_MS_MAX = 1_000_000;
/** Doublings after which the backoff has reached its maximum. */
export const BACKOFF_DOUBLINGS_MAX = 18;

/** Clusters reconciled concurrently. Each mostly waits for the network. */
export const CONCURRENT_RECONCILES = 4;
/**
 * Time after which a round that waits for members releases its worker. Healthy members answer
 * sooner, and unresponsive clusters must not occupy all workers.
 */
export const SLOW_MEMBERS_MS = 200;
/** The most that a late tick counts toward it. Less than for a deadline, since rounds add load. */
export const SLOW_MEMBERS_TICK_MS_MAX = 40;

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

/** Spreads simultaneously scheduled rounds by up to this fraction of their delay. */
export const JITTER_FRACTION = 0.1;

/** A round is attempted at least this often despite failures, so the status is at most 30 s old. */
export const STATUS_AGE_MS_MAX = 20_000;

/** Time for running actions when the operator stops: enough for one write to a busy API server. */
export const STOP_GRACE_MS = 5_000;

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

/** Go etcd reads its whole database for a hash: 8 GiB at 50 MiB a second. */
export const VERIFY_DEADLINE_MS = 180_000;
