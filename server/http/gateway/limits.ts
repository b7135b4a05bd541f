// Limits of the JSON gateway.

/** Maximum queued calls. Each retains its body. */
export const WAITING_CALLS_MAX = 1000;

/** Messages of one body delivered per event loop turn. Each takes a few microseconds. */
export const MESSAGES_PER_TURN = 500;

/** The longest timer. Node.js fires a longer one at once. */
export const TIMER_MS_MAX: number = 2 ** 31 - 1;
