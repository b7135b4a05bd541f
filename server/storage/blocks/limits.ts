// Limits of the block layout, each with its reason.

/**
 * Maximum size of a multi-record block. Reading one record reads its whole block, and up to this
 * size the RocksDB call costs more than the bytes.
 */
export const BLOCK_BYTES_MAX: number = 16 * 1024;

/** This many records amortize the call, so such a block ends at half that size. */
export const BLOCK_RECORDS_ENOUGH = 16;

/** Compaction and defragmentation merge blocks below this size with their neighbours. */
export const SMALL_BLOCK_BYTES: number = BLOCK_BYTES_MAX / 4;

/** Entries of a directory page, which is written whole when one of its blocks changes. */
export const PAGE_ENTRIES = 128;

/** The memory of one page: its entries of 44 bytes, and the objects that hold them. */
export const PAGE_MEMORY_BYTES: number = 48 * PAGE_ENTRIES;

/** The last page is saved early when its blocks have this size, since a start reads them. */
export const UNSAVED_BLOCK_BYTES_MAX: number = 8 * 1024 * 1024;

/** Main revisions in one group of a keep set. With a sub revision of 32 bits they fit a double. */
export const KEEP_GROUP_MAINS = 4096;
