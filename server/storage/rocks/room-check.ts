// Stops a second copy of the store before it fills the disk, which the WAL still needs.

import { diskSpaceSync } from '../../../lib/process/disk-space.ts';
import { COPY_FREE_BYTES_MIN, COPY_FREE_DISK_FRACTION } from '../limits.ts';
import { GenerationBuildError } from './errors.ts';

/** The free space that a rewrite of the store leaves to the Raft log. */
export function keptFreeBytes(directory: string): number {
  const { totalBytes } = diskSpaceSync(directory);
  return Math.ceil(Math.min(COPY_FREE_BYTES_MIN, COPY_FREE_DISK_FRACTION * totalBytes));
}

/** Returns a check that throws. On a nearly full disk the copy may use half of the free space. */
export function roomCheck(directory: string, reason: string): () => void {
  const freeBytes = (): number => diskSpaceSync(directory).freeBytes;
  const keptBytes = Math.min(COPY_FREE_BYTES_MIN, freeBytes() / 2);
  return () => {
    if (freeBytes() >= keptBytes) return;
    throw new GenerationBuildError(`no space left on device: ${reason}`);
  };
}
