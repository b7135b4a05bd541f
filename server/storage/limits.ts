// Limits of database exports, each with its reason. Subfolders have their own.

import { SEGMENT_SIZE_BYTES } from './wal/limits.ts';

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

/** Free disk space for the log: the next segment, and one more until the alarm takes effect. */
export const LOG_RESERVE_BYTES: number = 2 * SEGMENT_SIZE_BYTES;

/** The largest fraction of a disk that is kept free, so that a small disk stays usable. */
export const RESERVE_DISK_FRACTION: number = 1 / 4;
