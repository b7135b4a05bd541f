// Measures the size and the free space of a file system.
import { type StatsFs, statfsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { USUAL_FRAGMENT_BYTES } from './limits.ts';

export interface DiskSpace {
  /** 0 if the file system reports no size. `freeBytes` is then Infinity. */
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/** FUSE, such as virtiofs, and the folders that Docker Desktop shares. */
const SHARED_TYPES = [0x65735546, 0x6a656a63];

export async function freeBytesOf(directory: string): Promise<number> {
  return (await diskSpaceOf(directory)).freeBytes;
}

export async function diskSpaceOf(directory: string): Promise<DiskSpace> {
  return spaceOf(await statfs(directory));
}

export function diskSpaceSync(directory: string): DiskSpace {
  return spaceOf(statfsSync(directory));
}

/**
 * Blocks are counted in units of `frsize`. Where that is not reported, `bsize` has to do: the
 * preferred size of a transfer, which may be 256 times as large.
 */
export function spaceOf({ type, bsize, frsize, blocks, bavail }: StatsFs): DiskSpace {
  // ramfs, a tmpfs without a size and many FUSE file systems report only zeros, and are not full.
  if (blocks === 0) return { totalBytes: 0, freeBytes: Number.POSITIVE_INFINITY };
  const unitBytes =
    frsize || (SHARED_TYPES.includes(type) ? Math.min(bsize, USUAL_FRAGMENT_BYTES) : bsize);
  return { totalBytes: blocks * unitBytes, freeBytes: bavail * unitBytes };
}
