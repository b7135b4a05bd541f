// Timeouts and limits for calls to members, each with its reason.

/** Detects an unreachable member before the round's deadline expires. */
export const DIAL_TIMEOUT_MS = 1_500;

/** How long a change waits for the leader's status: the rest of its deadline is for a follower. */
export const LEADER_SEARCH_MS = 3_000;

/**
 * A login waits for a quorum and for other logins. A round has little more time than this, and
 * retries.
 */
export const LOGIN_TIMEOUT_MS = 3_000;

/**
 * How long user state is cached, since each read costs a log entry. Manual changes are reverted
 * within this time.
 */
export const USERS_AGE_MS = 60_000;
/** Kubernetes has about eighty kinds of objects; each prefix costs two short requests. */
export const PREFIXES_LOOKED_AT = 200;
/** The number of prefixes that fit in an event. */
export const PREFIXES_TOLD = 5;
/** Values sampled per prefix. Each may be up to 1.5 MiB. */
export const PREFIX_SAMPLE = 8;
/** The prefix length for keys without separators. */
export const PREFIX_LENGTH_BARE = 3;

/** A member answers from memory. One that is down delays each EtcdUser by this much. */
export const USAGE_TIMEOUT_MS = 1000;

/** The quick questions before a learner's hash must not use up the long deadline of that hash. */
export const VERIFY_QUESTION_MS = 5_000;

/** The wait for the system's resolver before DNS is queried directly. Connecting may take 1.5 s. */
export const SYSTEM_LOOKUP_PATIENCE_MS = 250;
/** The timeout of a DNS query. With one retry, a lookup fails after about three seconds. */
export const DNS_QUERY_TIMEOUT_MS = 1000;
export const DNS_QUERY_TRIES = 2;

/** The caller's signal ends a query far sooner. This ends one that nobody awaits any more. */
export const QUERY_TIMEOUT_MS = 60_000;

/** A healthy member lists the members sooner, so the others are rarely asked too. */
export const FIRST_LIST_PATIENCE_MS = 100;
