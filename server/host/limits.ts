// Limits of the process that runs a member or a proxy.

/**
 * Signals within this interval count as one: the terminal, npm and a script may each send one for a
 * single Ctrl-C.
 */
export const SIGNALS_TOGETHER_MS = 1000;
