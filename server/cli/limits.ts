// Limits for garbage collection, helper threads, failpoints and the watchdog.

/** How often the event loop signals the watchdog, and the watchdog checks. */
export const WATCHDOG_BEAT_MS = 250;
