// The limits of this folder, each with its reason.

/**
 * Output is batched up to this size: every write is a system call, and a large one costs memory.
 */
export const GATHERED_BYTES_MAX: number = 64 * 1024;

/** The retry delay when a log pipe is full. It is short because it blocks the process. */
export const LOG_RETRY_MS: number = 2;

/** The block size of nearly every local file system, assumed where the real one is unknown. */
export const USUAL_FRAGMENT_BYTES = 4096;

/** Cached TLS contexts with the system's CAs: one for each client certificate, about 1 MB each. */
export const TLS_CONTEXTS_MAX = 8;

/** Node rounds both the start and the delay of a timer down to milliseconds. */
export const TIMER_EARLY_MS_MAX = 2;

/** Interval between checks for unused buffers. The network delivers up to 10 MB in this time. */
export const GARBAGE_POLL_MS = 20;

/** New buffers that cause a young collection: well below the 64 MB that cause a full one. */
export const YOUNG_BUFFER_BYTES: number = 16 << 20;

/** Below this part of the memory limit, no full collection or early trim is worth its cost. */
export const TIGHT_MEMORY_FRACTION = 0.75;

/** How fast RocksDB's threads can allocate, and the shortest pause between two checks. */
export const GROWTH_BYTES_PER_MS = 1_000_000;
export const TRIM_POLL_MS_MIN = 50;

/** Freed memory is returned this often, far from the limit too. */
export const TRIM_INTERVAL_MS = 10_000;

/** A process whose event loop is this busy would use the returned pages again at once. */
export const BUSY_LOOP_FRACTION: number = 1 / 3;

/** The part of the limit by which a process grows between two trims. */
export const TRIM_STEP_FRACTION: number = 1 / 32;

/** Under a small limit, freed buffers of this size are returned. Socket buffers are smaller. */
export const RETURNED_BUFFER_BYTES_MIN: number = 256 << 10;

/** Under other limits, only buffers as large as the blocks of RocksDB's memtable are returned. */
export const MEMTABLE_BLOCK_BYTES: number = 1 << 20;

/** Free memory kept at the end of the heap, so that each large value does not grow it again. */
export const KEPT_HEAP_END_BYTES: number = 8 << 20;

/** The fastest level. Higher ones take three times as long for a fifth less. */
export const GZIP_LEVEL = 1;

/** Each piece of gzip's output costs a trip to the thread pool. */
export const GZIP_CHUNK_BYTES: number = 256 * 1024;

/** 24.8 days. Node.js runs a timer with a longer delay after one millisecond. */
export const TIMER_MS_MAX: number = 2 ** 31 - 1;

/** What one call reads of a directory, as in glibc: at most 1,365 entries. */
export const DIRECTORY_READ_BYTES = 32_768;
/** Entries that a reader gets in one turn where a directory is read as a whole. */
export const DIRECTORY_TURN_ENTRIES = 1024;

/** A file or a pipe that is read whole. The largest honest one is a long revocation list. */
export const INPUT_BYTES_MAX: number = 64 * 1024 * 1024;

/** A line with a password. Far more than bcrypt's 72 bytes, but an endless input ends. */
export const SECRET_LINE_BYTES_MAX = 4096;

/** How often an empty, non-blocking standard input is read again: too short to be noticed. */
export const INPUT_RETRY_MS = 10;

/** The maximum certificate chain length to inspect. Real chains have two or three. */
export const CHAIN_LENGTH_MAX = 16;

/** etcd's metrics take about 100 KiB, so a page above this is not from etcd. */
export const PAGE_BYTES_MAX = 8_388_608;

/** The oldest Node.js that the programs run on, and that of the image. */
export const NODE_MAJOR = 26;
