// Limits of the process that runs a member or a proxy.

/**
 * Signals this close together are one: a terminal, npm and a script each send theirs for one
 * Ctrl-C.
 */
export const SIGNALS_TOGETHER_MS = 1000;
