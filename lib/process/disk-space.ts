// Measures the size and the free space of a file system.
import { type StatsFs, statfsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { cLibrary } from './c-library.ts';
import { USUAL_FRAGMENT_BYTES } from './limits.ts';

export interface DiskSpace {
  /** 0 if the file system reports no size. `freeBytes` is then Infinity. */
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/** Room for Linux's struct statvfs, whose second field is f_frsize. */
const STATVFS_WORDS = 32;

/** FUSE, such as virtiofs, and the folders that Docker Desktop shares. */
const SHARED_TYPES = [0x65735546, 0x6a656a63];

export async function freeBytesOf(directory: string): Promise<number> {
  return (await diskSpaceOf(directory)).freeBytes;
}

export async function diskSpaceOf(directory: string): Promise<DiskSpace> {
  const stats = await statfs(directory);
  const fields = new BigUint64Array(STATVFS_WORDS);
  await new Promise<void>((done) => cLibrary().statvfsLater(directory, fields, () => done())).catch(
    // The fields stay zero without the C library.
    () => undefined,
  );
  return spaceOf(stats, Number(fields[1]));
}

export function diskSpaceSync(directory: string): DiskSpace {
  const stats = statfsSync(directory);
  const fields = new BigUint64Array(STATVFS_WORDS);
  try {
    cLibrary().statvfs(directory, fields);
  } catch {
    // The fields stay zero without the C library.
  }
  return spaceOf(stats, Number(fields[1]));
}

/**
 * Blocks are counted in units of statvfs's `frsize`, which Node does not return; 0 if it is unknown.
 * `bsize` is the preferred size of a transfer, and may be 256 times as large.
 */
export function spaceOf({ type, bsize, blocks, bavail }: StatsFs, frsize: number): DiskSpace {
  // ramfs, a tmpfs without a size and many FUSE file systems report only zeros, and are not full.
  if (blocks === 0) return { totalBytes: 0, freeBytes: Number.POSITIVE_INFINITY };
  const unitBytes =
    frsize || (SHARED_TYPES.includes(type) ? Math.min(bsize, USUAL_FRAGMENT_BYTES) : bsize);
  return { totalBytes: blocks * unitBytes, freeBytes: bavail * unitBytes };
}
