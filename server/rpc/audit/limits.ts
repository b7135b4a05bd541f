// The bounds of an audit line and of a policy, each with its reason.

/** Longer keys and names are cut: clients choose them, up to the size of a request. */
export const AUDIT_TEXT_BYTES_MAX = 1024;

/** Key ranges in one line: both branches of a transaction at the default --max-txn-ops. */
export const AUDIT_RANGES_MAX = 256;

/** Every request is compared with the rules in order. */
export const AUDIT_RULES_MAX = 100;

/** Digits of the largest safe integer. */
export const REVISION_DIGITS_MAX = 16;
