// Limits of database exports, each with its reason. Subfolders have their own.

import { SEGMENT_SIZE_BYTES } from './wal/limits.ts';

/**
 * Concurrent client exports, each with a thread and a view of the store. This allows a backup, an
 * inspection and a test copy; more would only compete for the disk.
 */
export const CLIENT_EXPORTS_MAX = 4;

/** Queued client exports; further ones are rejected. This many suggests a runaway script. */
export const CLIENT_EXPORTS_WAITING_MAX = 64;

/**
 * Concurrent peer exports, counted separately so that a lagging member never waits for backups. A
 * new leader of five members may have four lagging followers.
 */
export const PEER_EXPORTS_MAX = 4;

/** Queued peer exports. The transport has at most 16 in flight. */
export const PEER_EXPORTS_WAITING_MAX = 16;

/**
 * Bytes of an export that are read at once: worth a turn of the event loop, and little enough for
 * many transfers at once.
 */
export const EXPORT_PIECE_BYTES: number = 512 * 1024;

/**
 * A received database is fsynced in pieces of this size, so a concurrent WAL fsync waits for one
 * piece at most.
 */
export const RECEIVED_SYNC_BYTES: number = 4 * 1024 * 1024;

/** The longest pause after a piece. On a slow link, pieces take long but cause little load. */
export const RECEIVE_PAUSE_MS_MAX = 50;

/** Total pause time per received database. */
export const RECEIVE_PAUSES_MS_MAX = 60_000;

/** Entries of a spill that are read together: what one Raft message holds. */
export const SPILL_CHUNK_BYTES: number = 1024 * 1024;

/** Free disk space for the log: the next segment, and one more until the alarm takes effect. */
export const LOG_RESERVE_BYTES: number = 2 * SEGMENT_SIZE_BYTES;

/** Free disk space for the store: a table, RocksDB's log for it, and the log of the next. */
export const RESERVED_FLUSHES = 3;

/** Free disk space for a compaction's output, in steps. The first step merges two levels. */
export const RESERVED_STEPS = 2;

/** The number of WAL segments that fit a disk below 4 GB. The five kept ones take a thirteenth. */
export const SEGMENTS_PER_SMALL_DISK = 64;

/** The smallest WAL segment. Each new one costs three syncs, and a request may have 1.5 MiB. */
export const SEGMENT_BYTES_MIN: number = 4_000_000;

/** The largest fraction of a disk that is kept free, so that a small disk stays usable. */
export const RESERVE_DISK_FRACTION: number = 1 / 4;

/**
 * The free space that a defragmentation, a received store and a repair leave: half of the log's
 * reserve, or an eighth of a small disk's. They may use the rest, since they end by freeing space.
 */
export const COPY_FREE_BYTES_MIN: number = LOG_RESERVE_BYTES / 2;
export const COPY_FREE_DISK_FRACTION: number = RESERVE_DISK_FRACTION / 8;

/**
 * A smaller store is sent as a database. Its files are mostly RocksDB's logs, which hold deleted
 * records too, and which the receiver would write a second time as tables.
 */
export const LINKED_STORE_BYTES_MIN: number = 128 * 1024 * 1024;

/** Bytes to read from /proc/cpuinfo: enough for the first of possibly hundreds of processors. */
export const CPU_INFO_BYTES: number = 8 * 1024;
