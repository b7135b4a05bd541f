// Limits of the write-ahead log.

/**
 * Size a segment is preallocated to and cut at; etcd: server/storage/wal/wal.go SegmentSizeBytes.
 * 64 * 1000 * 1000, not 64 MiB: tools and people compare directory listings.
 */
export const SEGMENT_SIZE_BYTES: number = 64_000_000;

/**
 * Records are gathered up to this much before they are written: one write for any usual batch,
 * bounded memory for a huge one.
 */
export const WRITE_BYTES_MAX: number = 1 << 20;

/** Size the encode buffer starts with: a batch of a few hundred entries of usual size. */
export const ENCODE_BUFFER_BYTES: number = 256 << 10;

/** The encode buffer returns to its first size after a record made it grow beyond this. */
export const ENCODE_BUFFER_KEEP_BYTES: number = 4 << 20;

/**
 * Bytes read from a segment at a time at start: large enough that the system call does not count.
 */
export const READ_BLOCK_BYTES: number = 1 << 20;

/**
 * One write of zeros ahead of the log: about 45 us on the main thread, well under one turn of a
 * busy loop.
 */
export const FILL_SLICE_BYTES: number = 256 << 10;

/**
 * Zeros are synced after this many bytes, so that an append's own sync never waits for more of
 * them.
 */
export const FILL_ROUND_BYTES: number = 512 << 10;

/** Zeros ahead of the log: room for a thousand small writes, and little to write at once. */
export const FILL_LEAD_BYTES: number = 4 << 20;

/**
 * Writes of this size on average get no zeros: dozens of clients share the 0.06 ms that zeros would
 * save a sync, and the log would be written twice.
 */
export const BULK_WRITE_BYTES: number = 8 << 10;

/** Writes in that average: a busy log has a few small ones between its large ones. */
export const AVERAGED_WRITES: number = 32;

/**
 * A longer record is damage, not a write torn by a crash: the 8 bytes of a length lie in one
 * sector, which is on disk whole or not at all.
 */
export const RECORD_BYTES_MAX: number = 1 << 30;

/** Torn writes are recognised by whole sectors of zeros; etcd: server/storage/wal/decoder.go. */
export const SECTOR_BYTES: number = 512;

/** A sync slower than this is worth a log line; etcd: warnSyncDuration. */
export const SLOW_SYNC_MS: number = 1000;

/**
 * A disk with slower typical fsyncs is synced only on the thread pool. Its two thread switches take
 * 0.05 ms on an idle machine, and a sixth of a lone write's processor time on a busy virtual one.
 * This blocks the loop no longer than a slice of a compaction does.
 */
export const LOOP_SYNC_MS_MAX: number = 2;

/**
 * On a slower disk, one in this many lone fsyncs still runs on the loop, to measure the disk again.
 */
export const LOOP_SYNC_PROBE_EVERY: number = 256;
