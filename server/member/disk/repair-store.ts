// Reviews a closed store, or replaces it with a peer's copy. The member keeps its ID, term, vote
// and log, so Raft's guarantees hold. The damaged files stay in place until the copy is complete,
// and after a crash at any point the next start repeats the repair.

import { assert } from '../../../lib/base/assert.ts';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { type Scheduler, wait } from '../../../lib/process/scheduler.ts';
import type { StoreCopy } from '../../cluster/transport/store-copy.ts';
import type { Snapshot } from '../../raft/types.ts';
import { SURVEY_INTERVAL_MS } from '../../repair/limits.ts';
import type { DataPaths } from '../../storage/data-dir.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { Wal } from '../../storage/wal/wal.ts';
import { type FoundLog, findLog } from '../boot/raft-log.ts';
import type { DataDirectory, RepairPeers } from '../parts/disk-ports.ts';

/** A peer refuses a copy until it has noticed that the member is down, which can take 5 s. */
const COPY_REQUEST_TRIES = 20;

export interface ClosedStore {
  readonly paths: DataPaths;
  readonly directory: DataDirectory;
  readonly peers: RepairPeers;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

/** Throws WalError when the log is damaged too. */
export function readOwnLog(store: ClosedStore): FoundLog {
  return findLog(store.paths.wal, snapshotsOf(store), SILENT_LOGGER);
}

/** Resolves with false if the store is readable, but an unfinished repair has moved the log on. */
export async function isUsable(store: ClosedStore): Promise<boolean> {
  const { directory } = store;
  try {
    const index = await directory.review();
    const { start } = readOwnLog(store);
    const received = snapshotsOf(store).databasePath(start.index);
    return index >= start.index || directory.fileSystem.exists(received);
  } finally {
    await directory.discard();
  }
}

/** Resolves with the folder that keeps the damaged files. `onReplacing` precedes any change. */
export async function replaceStore(
  store: ClosedStore,
  url: string,
  onReplacing: () => void,
): Promise<string> {
  const { directory, peers } = store;
  try {
    const log = readOwnLog(store);
    const { snapshot, database } = await requestCopy(store, log, url);
    await directory.download(database, snapshot.metadata.index, store.logger);
    await FAILPOINTS.repairAfterDownload.passed();
    onReplacing();
    await FAILPOINTS.repairBeforeSnapshot.passed();
    await recordSnapshot(store, log, snapshot);
    await FAILPOINTS.repairAfterSnapshot.passed();
    const kept = await directory.swapIn();
    await FAILPOINTS.repairAfterSwap.passed();
    return kept;
  } finally {
    peers.close();
    await directory.discard();
  }
}

async function requestCopy(
  { peers, scheduler, directory }: ClosedStore,
  { start, contents }: FoundLog,
  url: string,
): Promise<StoreCopy> {
  // Every other attempt asks for a database, because a peer notices damage in its own files only if
  // it has to read them. The record counts this attempt already.
  const wantsFiles = directory.readRecord().failures % 2 === 1;
  for (let tries = 1; ; tries++) {
    try {
      const copy = await peers.copy(url, contents.metadata, wantsFiles);
      if (copy.snapshot.metadata.index >= start.index) return copy;
      peers.close();
      throw new Error("the peer's store ends before this member's log begins");
    } catch (error) {
      if (tries === COPY_REQUEST_TRIES) throw error;
      await wait(scheduler, SURVEY_INTERVAL_MS);
    }
  }
}

/** A copy beyond the end of the log is recorded like a snapshot from the leader. */
async function recordSnapshot(
  store: ClosedStore,
  { start, contents }: FoundLog,
  snapshot: Snapshot,
): Promise<void> {
  const { index, term } = snapshot.metadata;
  if (index === start.index || contents.entries[index - start.index - 1]?.term === term) return;
  const own = contents.hardState;
  assert(index > own.commit, `the copy at index ${index} conflicts with a committed entry`);
  const hardState = { ...(own.term >= term ? own : { term, vote: 0n }), commit: index };
  snapshotsOf(store).saveNow(snapshot);
  const { fileSystem, segmentSizeBytes } = store.directory;
  const defer = (task: () => void): void => store.scheduler.soon(task);
  await new Promise<void>((resolve, onFatal) => {
    const options = { onFatal, fileSystem, segmentSizeBytes, defer, fillAhead: false };
    const { wal } = Wal.open(store.paths.wal, start, options, contents);
    wal.saveSnapshot(snapshot.metadata);
    wal.append([], hardState, true);
    wal.close(resolve);
  });
}

function snapshotsOf({ paths, directory: { fileSystem } }: ClosedStore): SnapDirectory {
  return new SnapDirectory(paths.snap, { fileSystem });
}
