// Owns the bounds of talking to members, each with its reason.

/**
 * Clients kept open: nine members of a hundred clusters, and some that were replaced. The oldest
 * unused goes.
 */
export const CLIENTS_KEPT = 1024;

/**
 * A member that cannot be reached is known to be so before the deadline of the round is used up.
 */
export const DIAL_TIMEOUT_MS = 1_500;

/** How long a change waits for the leader's status: the rest of its deadline is for a follower. */
export const LEADER_SEARCH_MS = 3_000;

/**
 * A login waits for a quorum, and for a turn among other logins. A round has little more time than
 * this, and tries again.
 */
export const LOGIN_TIMEOUT_MS = 3_000;

/**
 * Users that were right are believed to be so for this long: each look at them is an entry of the
 * log. What somebody changes by hand is put right within this time.
 */
export const USERS_AGE_MS = 60_000;
/** Kubernetes has about eighty kinds of objects; each prefix costs two short requests. */
export const PREFIXES_LOOKED_AT = 200;
/** An event has room for so many. */
export const PREFIXES_TOLD = 5;
/** Values that stand for all of a prefix; the largest has 1.5 MiB. */
export const PREFIX_SAMPLE = 8;
/** Bytes that stand for the prefix of a key without separators. */
export const PREFIX_LENGTH_BARE = 3;
/** etcd's metrics take some 100 KiB; more than this is no etcd. */
export const METRICS_BYTES_MAX = 8_388_608;

/** A member answers from memory. One that is down delays each EtcdUser by this much. */
export const USAGE_TIMEOUT_MS = 1000;
