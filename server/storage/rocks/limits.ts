// Limits of the RocksDB store, each with its reason.

/**
 * Memory of the meta column's memtables together. It is small on purpose: RocksDB keeps a log file
 * until every column has flushed what the file holds, and the meta column gets few bytes per
 * commit, so a large memtable there would keep gigabytes of logs alive. At 1 MiB it flushes about
 * every 2900 commits.
 */
export const META_MEMTABLE_BYTES: number = 1024 * 1024;

/** The binding's preset for small memtables flushes this many together. */
export const MEMTABLES_PER_FLUSH = 2;

/**
 * Background jobs of RocksDB: a flush, a compaction, and a second compaction when it falls behind.
 * One of the revisions can take a minute. Without a thread of its own meanwhile, the meta column
 * collects tables until RocksDB delays every write, on the event loop. Each further job would hold
 * another table in memory.
 */
export const COMPACTION_JOBS = 2;
export const BACKGROUND_JOBS: number = 1 + COMPACTION_JOBS;

/**
 * Rows per step of a long job on the event loop. 256 rows of a typical size take well under 2 ms.
 */
export const SLICE_ROWS = 256;

/**
 * Rows a view reads per step; the reading itself happens on another thread, the loop only takes the
 * rows over.
 */
export const VIEW_ROWS = 512;

/** How often a bulk writer checks whether RocksDB has caught up. */
export const FLUSH_POLL_MS = 5;

/**
 * The longest the event loop waits for the snapshot thread to open its view (usually 0.1 ms). After
 * VIEW_GATE_TRIES attempts the snapshot is made on the event loop, in slices.
 */
export const VIEW_GATE_MS = 4;
export const VIEW_GATE_TRIES = 20;

/** A generation's index checkpoint; see index-checkpoint.ts. */
export const CHECKPOINT_FILE = 'index.image';

/**
 * How long a checkpoint waits for staged writes to commit, and its polling interval. A member
 * commits ten times a second, or sooner on demand.
 */
export const CHECKPOINT_COMMIT_WAIT_MS = 1000;
export const COMMIT_POLL_MS = 1;

/**
 * Growing tables and RocksDB's log are fsynced after this many bytes. That bounds the delay of a
 * WAL fsync on the same disk: 1 ms on a fast one.
 */
export const WRITEBACK_PIECE_BYTES: number = 512 * 1024;

/** Scan for new and deleted files after this much time or this many written bytes. */
export const RELEASE_POLL_MS = 1000;
export const RELEASE_POLL_BYTES: number = 16 * 1024 * 1024;

/** Blocks in one call of RocksDB, which looks up 32 keys at a time itself. */
export const READ_BLOCKS_MAX = 32;

/** Chunks in flight between the event loop and a thread, so that neither waits for the other. */
export const CHUNKS_IN_FLIGHT = 4;

/** Marks a generation as compressed; see compression.ts. */
export const COMPRESSED_FILE = 'COMPRESSED';

/** A smaller store takes less disk than the logs beside it, and fits the page cache. */
export const COMPRESSED_STORE_BYTES_MIN: number = 256 * 1024 * 1024;

/** A sample of the values takes about a millisecond to compress, once for each flush. */
export const SAMPLED_BYTES: number = 64 * 1024 * 1024;
export const SAMPLE_PIECES = 16;
export const SAMPLE_PIECE_BYTES = 4096;

/**
 * Places of a bbolt file, and bytes at the start of a stream, that are sampled before an import.
 */
export const SAMPLED_LEAVES = 16;
export const SAMPLED_STREAM_BYTES: number = 2 * 1024 * 1024;
