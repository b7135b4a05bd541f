// The bounds of the kubectl plugin, each with its reason.

/** For one question to the API server: people wait for the answer. */
export const QUESTION_MS = 30_000;

/** kubectl has to find the Pod's node, and may ask a program for credentials first. */
export const FORWARD_MS = 30_000;

/** A timer of Node counts no further: some 24 days. */
export const FOLLOW_MS = 2_147_483_647;

/** Lines of each member in a report: hours of a member that is well, minutes of one that is not. */
export const REPORT_LINES = 5_000;

/** Between two looks at a cluster that is waited for: its operator acts about once a second. */
export const POLL_MS = 500;

/** Of the token in the console's URL: 128 bits cannot be guessed. */
export const TOKEN_BYTES = 16;
