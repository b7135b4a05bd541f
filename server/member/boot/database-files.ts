// Locates databases in transit, and the log that follows one: they are files beside the member's
// raft snapshots.

import { rm } from 'node:fs/promises';
import type { Logger } from '../../../lib/base/logger.ts';
import { diskSpaceSync } from '../../../lib/process/disk-space.ts';
import { setTimeout } from '../../../lib/process/real-timers.ts';
import { memoryVolumeBytes } from '../../host/memory-limit.ts';
import type { IndexBuilder } from '../../mvcc/index-builder.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { keptLogBytesMax, spareRoomBytes } from '../../node/space/plan-space.ts';
import { scratchBytes, storeRoom } from '../../storage/disk-room.ts';
import { LogSpill } from '../../storage/log-spill.ts';
import { ReceivedDatabases } from '../../storage/received-databases.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import type { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { SnapshotExports } from '../../storage/snapshot-export.ts';
import type { Databases } from '../parts/member-storage.ts';

/** How often to check whether the log has overtaken a received snapshot. */
const RECEIVED_POLL_MS = 10_000;

export function databaseFiles(
  store: RocksBackend,
  snapshots: SnapDirectory,
  logger: Logger,
  spareBytes: () => Promise<number> = () => scratchBytes(snapshots.path),
): Databases {
  const scratch = { directory: snapshots.path, spareBytes };
  const received = new ReceivedDatabases<IndexBuilder>(
    store,
    (index) => snapshots.databasePath(index),
    {
      logger,
      appliedIndexOf: (buckets) => readPosition(buckets).index,
    },
  );
  // Raft may ignore a snapshot, and its open database takes memory.
  const releaseOnceBehind = (index: number): void => {
    if (!received.has(index)) return;
    const poll = (): void => {
      if (readPosition(store).index < index) releaseOnceBehind(index);
      // The next start removes any leftovers.
      else received.release(index).catch(() => undefined);
    };
    setTimeout(poll, RECEIVED_POLL_MS).unref();
  };
  return {
    openExports: (exportLogger) => new SnapshotExports({ store, logger: exportLogger, scratch }),
    receive: (body, index, mayRest, onSynced, builder) =>
      received
        .receive(body, index, mayRest, onSynced, builder)
        .finally(() => releaseOnceBehind(index)),
    install: (index) => received.install(index),
    release: async (index) => {
      await received.release(index);
      snapshots.releaseDatabases(index);
      return rm(snapshots.databasePath(index), { force: true });
    },
  };
}

/** Undefined on a file system in memory, where it would save none. */
export function openSpill(
  store: RocksBackend,
  directory: string,
  quotaBytes: number,
  logger: Logger,
): LogSpill | undefined {
  if (memoryVolumeBytes(directory) > 0) return undefined;
  // The file leaves half of the spare room to the store, whose writes it repeats.
  const roomBytes = (): number =>
    Math.min(
      spareRoomBytes(storeRoom(store, diskSpaceSync(directory))),
      keptLogBytesMax(quotaBytes, store.diskBytes()),
    );
  return new LogSpill(`${directory}/tmp-spilled-log`, roomBytes, logger);
}
