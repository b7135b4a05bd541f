// The disk space that a member must keep free, so that it can go on serving reads and deletes.

import { type DiskSpace, diskSpaceOf } from '../../lib/process/disk-space.ts';
import { RESERVE_DISK_PART, RESERVED_FLUSHES, RESERVED_SEGMENTS } from './limits.ts';
import { COMPACTED_TABLES_MAX } from './rocks/limits.ts';
import type { RocksBackend } from './rocks/rocks-backend.ts';
import { SEGMENT_SIZE_BYTES } from './wal/limits.ts';

type Room = { readonly freeBytes: number; readonly reserveBytes: number };

const LOG_RESERVE_BYTES: number = RESERVED_SEGMENTS * SEGMENT_SIZE_BYTES;

/** The disk of the store, and that of the log, which may be the same. */
export async function diskRooms(store: RocksBackend, rocks: string, wal: string): Promise<Room[]> {
  const [ofStore, ofLog] = await Promise.all([diskSpaceOf(rocks), diskSpaceOf(wal)]);
  return [storeRoom(store, ofStore), roomOf(ofLog, LOG_RESERVE_BYTES)];
}

export function storeRoom({ liveGeneration }: RocksBackend, space: DiskSpace): Room {
  const { flushBytes, state } = liveGeneration;
  // RocksDB deletes the input of a compaction only after it has written the output.
  const outputBytes = Math.min(COMPACTED_TABLES_MAX * flushBytes, state.tableBytes() / 2);
  return roomOf(space, LOG_RESERVE_BYTES + RESERVED_FLUSHES * flushBytes + outputBytes);
}

/** A file system that reports no size needs no reserve. */
function roomOf({ freeBytes, totalBytes }: DiskSpace, wantedBytes: number): Room {
  return {
    freeBytes,
    reserveBytes: Math.ceil(Math.min(wantedBytes, RESERVE_DISK_PART * totalBytes)),
  };
}
