// Limits of the block layout, each with its reason.

/**
 * Maximum size of a multi-record block. Reading one record reads its whole block, and up to this
 * size the RocksDB call costs more than the bytes.
 */
export const BLOCK_BYTES_MAX: number = 16 * 1024;

/** Compaction and defragmentation merge blocks below this size with their neighbours. */
export const SMALL_BLOCK_BYTES: number = BLOCK_BYTES_MAX / 4;
