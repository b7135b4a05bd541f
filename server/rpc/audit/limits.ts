// The bounds of an audit line and of a policy, each with its reason.

/** Key ranges in one line: both branches of a transaction at the default --max-txn-ops. */
export const AUDIT_RANGES_MAX = 256;
