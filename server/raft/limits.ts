// Limits of the consensus core, each with its reason.

/**
 * Uncommitted bytes a leader accepts. Keeps a leader that has lost its quorum from exhausting
 * memory.
 */
export const DEFAULT_MAX_UNCOMMITTED_BYTES: number = 1024 * 1024 * 1024;

/**
 * Encoded size of an entry excluding its data: three tagged varints and the data length, rounded
 * up.
 */
export const ENTRY_OVERHEAD_BYTES = 24;

/**
 * Ticks between pre-votes of a member whose leader is gone, while voters may still wait for that
 * leader: long enough for answers from another continent at the usual tick of 100 ms. The first
 * pre-vote, which waits for no tick, is repeated at the next one.
 */
export const GONE_RETRY_TICKS = 3;
