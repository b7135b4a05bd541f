// Limits and sizes of bbolt files.

/**
 * Page size of files we write: the one nearly every machine has, so that bbolt maps them the same
 * way.
 */
export const PAGE_BYTES: number = 4096;

/** Maximum tree depth. 2^64 keys need fewer levels, so a deeper tree has a cycle. */
export const DEPTH_MAX: number = 32;

/** Bytes gathered before a write, and read ahead when pages follow each other. */
export const BLOCK_BYTES: number = 1 << 20;
export const READ_AHEAD_BYTES: number = 256 << 10;

/** Bytes of a streamed database transferred between threads at once. */
export const STREAM_CHUNK_BYTES: number = 512 << 10;
