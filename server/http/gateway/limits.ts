// Limits of the JSON gateway.

/** Maximum queued calls. Each retains its body. */
export const WAITING_CALLS_MAX = 1000;

/** Messages of one body delivered per event loop turn. Each takes a few microseconds. */
export const MESSAGES_PER_TURN = 500;
