// Limits of the v2 HTTP routes.

/** Time spent serializing long responses per turn. The rest continues in the next turn. */
export const SLICE_MS = 5;

/** The text that is serialized between two clock checks: about 0.3 ms. */
export const STEP_CHARACTERS: number = 64 * 1024;

/** Events buffered for a slow client before its stream is closed. Same as etcd. */
export const WAITING_EVENTS_MAX = 100;
