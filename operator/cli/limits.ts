// The operator's shutdown timeouts and memory settings.

/** Time for running rounds to finish: well under a Pod's 30 s grace period. */
export const STOP_MS_MAX = 15_000;

/** How long events may take to be written at the end. */
export const FLUSH_MS_MAX = 3_000;

/**
 * A TLS connection has a read buffer of 64 KiB, of which it uses the first pages. In a mapping of
 * its own the rest takes no memory; in the allocator's heap it does.
 */
export const MAPPED_BYTES_MIN = 32_768;

/** A small buffer that a connection keeps holds its whole pool, which has 64 KiB. */
export const BUFFER_POOL_BYTES = 1_024;
