// Limits of tracing.

/**
 * Timeout for flushing traces at shutdown. An unresponsive collector must not delay a rolling
 * update, and a healthy one takes milliseconds.
 */
export const FLUSH_MS_MAX = 2_000;
