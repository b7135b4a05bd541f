// Stops a second copy of the store before it fills the disk, which the WAL still needs.

import { diskSpaceSync } from '../../../lib/process/disk-space.ts';
import { LOG_RESERVE_BYTES, RESERVE_DISK_FRACTION } from '../limits.ts';
import { GenerationBuildError } from './errors.ts';

/**
 * The free space that a defragmentation, a received store and a repair leave: half of the log's
 * reserve, or an eighth of a small disk's. They may use the rest, since they end by freeing space.
 */
const COPY_FREE_BYTES_MIN = LOG_RESERVE_BYTES / 2;
const COPY_FREE_DISK_FRACTION = RESERVE_DISK_FRACTION / 8;

/** The free space that a rewrite of the store leaves to the Raft log. */
export function keptFreeBytes(directory: string): number {
  const { totalBytes } = diskSpaceSync(directory);
  return Math.ceil(Math.min(COPY_FREE_BYTES_MIN, COPY_FREE_DISK_FRACTION * totalBytes));
}

/** The free space that a copy must leave. On a nearly full disk it may use half. */
export function leftByCopy(freeBytes: number): number {
  return Math.min(COPY_FREE_BYTES_MIN, freeBytes / 2);
}

/** Returns a check that throws. */
export function roomCheck(directory: string, reason: string): () => void {
  const freeBytes = (): number => diskSpaceSync(directory).freeBytes;
  const keptBytes = leftByCopy(freeBytes());
  return () => {
    if (freeBytes() >= keptBytes) return;
    throw new GenerationBuildError(`no space left on device: ${reason}`);
  };
}
