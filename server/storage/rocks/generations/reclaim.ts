// Removes deleted records from the disk without a second copy of the store, and estimates the free
// space that a removal needs. RocksDB does the work, in steps of a bounded size (tuning.ts).

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { diskSpaceOf, diskSpaceSync } from '../../../../lib/process/disk-space.ts';
import { sleep } from '../../../../lib/process/real-timers.ts';
import { GenerationBuildError } from '../errors.ts';
import { keptFreeBytes } from '../room-check.ts';
import type { Generation } from './generation.ts';

/** How often the free space is checked while RocksDB compacts. It writes about 10 MB meanwhile. */
const RECLAIM_POLL_MS = 25;

/**
 * The wait for RocksDB's thread to delete old files. A file that stays longer is read by a view.
 */
const STALE_WAIT_MS = 2000;

/** Deleted records cannot be removed for lack of disk space. The store is unchanged. */
class NoRoomError extends GenerationBuildError {
  constructor(wantedBytes: number, freeBytes: number) {
    const [wanted, free] = [Math.ceil(wantedBytes / 2 ** 20), Math.floor(freeBytes / 2 ** 20)];
    super(`no space left on device: defragmentation needs ${wanted} MiB, and ${free} MiB are free`);
  }
}

/** The free disk space that is needed to remove the deleted records. */
export function neededBytes(live: Generation, inUseBytes: number, how: 'copy' | 'inPlace'): number {
  const { state, flushBytes, stepBytes } = live;
  const liveShare = liveShareOf(live, inUseBytes);
  const allBytes = state.tableBytes() + state.memtableBytes();
  const writtenBytes =
    how === 'copy'
      ? liveShare * allBytes + Math.min(inUseBytes, 2 * flushBytes)
      : Math.max(state.memtableBytes(), liveShare * Math.min(allBytes, 2 * stepBytes));
  return Math.ceil(writtenBytes) + keptFreeBytes(live.path);
}

/** About what the records in use take in another store, without its logs. */
export function leastCopyBytes(live: Generation, inUseBytes: number): number {
  const allBytes = live.state.tableBytes() + live.state.memtableBytes();
  return Math.min(inUseBytes, liveShareOf(live, inUseBytes) * allBytes);
}

function liveShareOf({ state }: Generation, inUseBytes: number): number {
  return Math.min(1, inUseBytes / Math.max(1, state.storedBytes()));
}

/** Throws NoRoomError if fewer than `wantedBytes` are free. */
export function checkRoom(live: Generation, wantedBytes: number): void {
  const { freeBytes } = diskSpaceSync(live.path);
  if (freeBytes < wantedBytes) throw new NoRoomError(wantedBytes, freeBytes);
}

/**
 * Compacts all tables, or stops with NoRoomError before the disk is full. Resolves with the old
 * files that open views still read. RocksDB deletes those when the views close.
 */
export async function reclaim(live: Generation, inUseBytes: number): Promise<string[]> {
  checkRoom(live, neededBytes(live, inUseBytes, 'inPlace'));
  const before = recordFiles(live.path);
  const ended = new AbortController();
  const guarding = guardRoom(live, ended);
  try {
    await live.compactor.compact(ended.signal);
  } finally {
    ended.abort();
    await guarding;
  }
  let stale = before.filter((file) => !live.state.hasTable(path.basename(file)));
  for (let waitedMs = 0; ; waitedMs += RECLAIM_POLL_MS) {
    stale = stale.filter((file) => existsSync(file));
    if (stale.length === 0 || waitedMs >= STALE_WAIT_MS) break;
    await sleep(RECLAIM_POLL_MS);
  }
  await live.files.releaseSpace();
  return stale;
}

/** Aborts a reclaim that would fill the disk, because of a low estimate or of concurrent writes. */
async function guardRoom(live: Generation, ended: AbortController): Promise<void> {
  const leastBytes = keptFreeBytes(live.path);
  let mostBytes = 0;
  while (!ended.signal.aborted) {
    void live.files.releaseSpace();
    const space = await diskSpaceOf(live.path).catch(() => undefined);
    mostBytes = Math.max(mostBytes, space?.freeBytes ?? 0);
    if (space !== undefined && space.freeBytes < leastBytes) {
      ended.abort(new NoRoomError(mostBytes + live.stepBytes, mostBytes));
    } else await sleep(RECLAIM_POLL_MS);
  }
}

/** The tables, and the logs that are not empty. */
function recordFiles(directory: string): string[] {
  const hasRecords = (file: string): boolean =>
    file.endsWith('.sst') ||
    (file.endsWith('.log') && (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0);
  return readdirSync(directory)
    .map((name) => path.join(directory, name))
    .filter(hasRecords);
}
