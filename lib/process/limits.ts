// The bounds of what programs do with their own process.

/**
 * Pieces are gathered up to this many bytes: every write is a system call, and a large one costs
 * memory.
 */
export const GATHERED_BYTES_MAX: number = 64 * 1024;

/** Wait for room in the pipe of a log: the process stands still meanwhile, so it is short. */
export const LOG_RETRY_MS: number = 2;

/** The block size of nearly every local file system, assumed where the real one is unknown. */
export const USUAL_FRAGMENT_BYTES = 4096;
