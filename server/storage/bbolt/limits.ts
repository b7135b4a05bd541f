// Limits and sizes of bbolt files.

/**
 * Page size of files we write: the one nearly every machine has, so that bbolt maps them the same
 * way.
 */
export const PAGE_BYTES: number = 4096;

/**
 * Page sizes a reader takes: powers of two; etcd: bbolt looks for the second meta at 1024 * 2^k, k
 * = 0..15.
 */
export const PAGE_BYTES_MIN: number = 1024;
export const PAGE_BYTES_MAX: number = 1024 << 15;

/** A key beyond this is refused; bbolt: MaxKeySize. */
export const KEY_BYTES_MAX: number = 32768;

/** A value beyond this is refused; bbolt allows 2^31 - 2, no etcd request comes near this. */
export const VALUE_BYTES_MAX: number = 1 << 30;

/** Maximum tree depth. 2^64 keys need fewer levels, so a deeper tree has a cycle. */
export const DEPTH_MAX: number = 32;

/** Bytes gathered before a write, and read ahead when pages follow each other. */
export const BLOCK_BYTES: number = 1 << 20;
export const READ_AHEAD_BYTES: number = 256 << 10;

/** Blocks share a leaf up to this size, so that about 6 % of a streamed database is padding. */
export const STREAM_LEAF_BYTES: number = 32 << 10;

/** Bytes of a streamed database transferred between threads at once. */
export const STREAM_CHUNK_BYTES: number = 512 << 10;

/**
 * Maximum buffered bytes of a stream: one leaf, or the small buckets and branches. Ten million
 * leases fit.
 */
export const STREAM_KEPT_BYTES_MAX: number = 1 << 30;

/** Leaves for each branch page over all levels, at least: a page holds 120 revisions as keys. */
export const BRANCH_CHILDREN_MIN: number = 100;
