// The limits of scrubs, copies and replacements.

/** A scheduled scrub rests this many times as long as it works, and so takes 2 % of one core. */
export const SCRUB_REST_PARTS = 49;

/** The same for the corruption check, whose result the leader waits for. */
export const CHECK_REST_PARTS = 3;

/** Caps the pause, so that a step delayed by other work does not stall a pass for minutes. */
export const SCRUB_REST_MS_MAX = 5000;

/** How often the scrubber looks for new tables and for a pass that is due. */
export const SCRUB_LOOK_MS = 1000;

/**
 * Minimum delay before a pass after a start, while the member catches up, or after a failed pass.
 */
export const SCRUB_DELAY_MS = 60_000;

/** A restart repeats at most this much of a pass. */
export const SCRUB_SAVE_MS = 5000;

/** A new raft snapshot takes a few commits; without a quorum the rewrite fails after 10 s. */
export const REWRITE_TRIES = 50;
export const REWRITE_WAIT_MS = 200;

/** A peer refuses a copy until it has noticed that the member is down, which can take 5 s. */
export const COPY_REQUEST_TRIES = 20;

/** How often a replacement asks for its promotion. */
export const PROMOTION_RETRY_MS = 1000;
