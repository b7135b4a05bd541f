// The bounds of the kubectl plugin, each with its reason.

/** The poll interval while waiting for a cluster. The operator acts about once a second. */
export const POLL_MS = 500;
