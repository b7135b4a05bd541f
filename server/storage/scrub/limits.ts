// The limits of scrubbing.

/** The same for the corruption check, whose result the leader waits for. */
export const CHECK_PAUSE_FACTOR = 3;
