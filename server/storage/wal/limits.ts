// Limits of the write-ahead log.

/**
 * Size a segment is preallocated to and cut at; etcd: server/storage/wal/wal.go SegmentSizeBytes.
 * 64 * 1000 * 1000, not 64 MiB: tools and people compare directory listings.
 */
export const SEGMENT_SIZE_BYTES: number = 64_000_000;

/**
 * Bytes read from a segment at a time at start: large enough that the system call does not count.
 */
export const READ_BLOCK_BYTES: number = 1 << 20;
