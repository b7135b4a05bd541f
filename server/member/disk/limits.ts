// The limits of rewrites, copies and replacements.

/** A new raft snapshot takes a few commits; without a quorum the rewrite fails after 10 s. */
export const REWRITE_TRIES = 50;
export const REWRITE_WAIT_MS = 200;

/** A peer refuses a copy until it has noticed that the member is down, which can take 5 s. */
export const COPY_REQUEST_TRIES = 20;

/** How often a replacement asks for its promotion. */
export const PROMOTION_RETRY_MS = 1000;
