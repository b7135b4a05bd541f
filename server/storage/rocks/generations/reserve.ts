// The disk space that a member keeps free for its log, flushes and compactions.

import { LOG_RESERVE_BYTES, RESERVE_DISK_FRACTION } from '../../limits.ts';
import { isCheckedBuild } from './native-compaction.ts';

/** The most tables that one compaction reads where its steps cannot be limited. */
const COMPACTED_TABLES_MAX = 25;

/** Free disk space for the store: a table, RocksDB's log for it, and the log of the next. */
const RESERVED_FLUSHES = 3;

/** Free disk space for a compaction's output, in steps. The first step merges two levels. */
const RESERVED_STEPS = 2;

export interface StoreSizes {
  readonly flushBytes: number;
  readonly stepBytes: number;
  readonly tableBytes: number;
}

/** The reserve on the store's disk, which includes that of the log. */
export function storeReserveBytes(sizes: StoreSizes, diskBytes: number): number {
  const { flushBytes, stepBytes, tableBytes } = sizes;
  // RocksDB deletes the input of a compaction only after it has written the output.
  const outputBytes = isCheckedBuild()
    ? Math.min(RESERVED_STEPS * stepBytes, tableBytes / 2)
    : Math.min(COMPACTED_TABLES_MAX * flushBytes, tableBytes / 2);
  return capped(LOG_RESERVE_BYTES + RESERVED_FLUSHES * flushBytes + outputBytes, diskBytes);
}

export function logReserveBytes(diskBytes: number): number {
  return capped(LOG_RESERVE_BYTES, diskBytes);
}

/** A file system that reports no size needs no reserve. */
function capped(wantedBytes: number, diskBytes: number): number {
  return Math.ceil(Math.min(wantedBytes, RESERVE_DISK_FRACTION * diskBytes));
}
