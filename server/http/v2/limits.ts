// Limits of the v2 HTTP routes.

/** Time spent serializing a response per turn. The rest continues in the next turn. */
export const SLICE_MS = 5;

/** Events buffered for a slow client before its stream is closed. Same as etcd. */
export const WAITING_EVENTS_MAX = 100;
