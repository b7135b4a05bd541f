// Limits of cluster membership, each with its reason.

/**
 * Default of --max-learners. A learner costs the leader as much as a voter and adds no safety.
 * etcd: membership.
 */
export const MAX_LEARNERS_DEFAULT = 1;

/**
 * Automatic recoveries per day for a member whose data differs from the quorum's. One corruption
 * may be an accident, and a retry covers a snapshot lost in transit.
 */
export const RECOVERIES_MAX = 3;
export const RECOVERY_SPAN_MS: number = 24 * 60 * 60 * 1000;
