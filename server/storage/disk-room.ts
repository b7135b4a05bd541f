// The disk space that a member must keep free, so that it can go on serving reads and deletes, and
// the files that it keeps only for inspection.

import { readdir, rm, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type DiskSpace, diskSpaceOf } from '../../lib/process/disk-space.ts';
import type { DataPaths } from './data-dir.ts';
import { logReserveBytes, storeReserveBytes } from './rocks/generations/reserve.ts';
import { diskBytesOf } from './rocks/generations/tuning.ts';
import { ASIDE_DIRECTORY } from './rocks/opening/set-aside.ts';
import type { RocksBackend } from './rocks/rocks-backend.ts';
import { SEGMENT_SIZE_BYTES } from './wal/limits.ts';

/** The number of WAL segments that fit a disk below 4 GB. The five kept ones take a thirteenth. */
const SEGMENTS_PER_SMALL_DISK = 64;

/** The smallest WAL segment. Each new one costs three syncs, and a request may have 1.5 MiB. */
const SEGMENT_BYTES_MIN = 4_000_000;

type Room = { readonly freeBytes: number; readonly reserveBytes: number };

export interface DataSpace {
  /** `store` and `log` are one object if they are on one file system. */
  disks(): Promise<{ readonly store: Room; readonly log: Room }>;
  /** The size of the table that writing `moreBytes` would make the store flush, or 0. */
  flushBytesAfter(moreBytes: number): number;
  asideBytes(): Promise<number>;
  dropAside(): Promise<void>;
}

export async function dataSpace(backend: RocksBackend, paths: DataPaths): Promise<DataSpace> {
  const isShared = (await stat(paths.rocks)).dev === (await stat(paths.wal)).dev;
  return {
    disks: async () => {
      const store = storeRoom(backend, await diskSpaceOf(paths.rocks));
      const log = isShared ? store : logRoom(await diskSpaceOf(paths.wal));
      return { store, log };
    },
    flushBytesAfter: (moreBytes) => {
      const { flushBytes, state } = backend.liveGeneration;
      return state.memtableBytes() + moreBytes >= flushBytes ? flushBytes : 0;
    },
    asideBytes: async () => {
      let sizeBytes = 0;
      for (const file of await asideFiles(paths, isShared)) {
        const found = await stat(file).catch(() => undefined);
        // The scrubber sets a link aside, which takes no room while the store has the file.
        if (found?.nlink === 1) sizeBytes += found.size;
      }
      return sizeBytes;
    },
    dropAside: async () => {
      for (const file of await asideFiles(paths, isShared)) {
        await rm(file, { recursive: true, force: true });
      }
    },
  };
}

export function storeRoom({ liveGeneration }: RocksBackend, space: DiskSpace): Room {
  const { flushBytes, stepBytes, state } = liveGeneration;
  const sizes = { flushBytes, stepBytes, tableBytes: state.tableBytes() };
  return { freeBytes: space.freeBytes, reserveBytes: storeReserveBytes(sizes, space.totalBytes) };
}

/**
 * The free space that bases, checkpoints and other optional files may take. They leave the log's
 * reserve, and on top of it that of a `guarded` store, so that they never make a member short.
 */
export async function scratchBytes(directory: string, guarded?: RocksBackend): Promise<number> {
  const space = await diskSpaceOf(directory);
  const storeBytes = guarded === undefined ? 0 : storeRoom(guarded, space).reserveBytes;
  return space.freeBytes - logReserveBytes(space.totalBytes) - storeBytes;
}

/** The size of a WAL segment. It is smaller on a small disk, since only whole ones are freed. */
export function segmentBytesOn(directory: string): number {
  const fittingBytes = Math.floor(diskBytesOf(resolve(directory)) / SEGMENTS_PER_SMALL_DISK);
  return Math.min(SEGMENT_SIZE_BYTES, Math.max(SEGMENT_BYTES_MIN, fittingBytes || Infinity));
}

function logRoom({ freeBytes, totalBytes }: DiskSpace): Room {
  return { freeBytes, reserveBytes: logReserveBytes(totalBytes) };
}

/**
 * Damaged files that the member has replaced by itself. A log that --force-new-cluster has set
 * aside (`.wal.1.broken`) is not among them, since it may hold writes that exist nowhere else.
 */
async function asideFiles({ rocks, snap, wal }: DataPaths, hasLog: boolean): Promise<string[]> {
  const list = async (directory: string, pattern: RegExp): Promise<string[]> =>
    (await readdir(directory, { recursive: true }).catch(() => []))
      .filter((name) => pattern.test(name))
      .map((name) => `${directory}/${name}`);
  return [
    ...(await list(`${rocks}/${ASIDE_DIRECTORY}`, /./)),
    ...(await list(snap, /\.snap\.broken$/)),
    ...(hasLog ? await list(wal, /\.wal\.broken$/) : []),
  ];
}
