// Counts the work of the disk at its device, which includes the journal of the file system and the
// work of every other program. Linux only.

import { existsSync, readFileSync, statSync } from 'node:fs';
import { at } from '../../lib/base/assert.ts';

const SECTOR_BYTES = 512;

/** Positions in a device's `stat` file: Documentation/block/stat.rst of Linux. */
const FIELDS = { writes: 4, sectors: 6, flushes: 15 };

export interface DiskWork {
  readonly writes: number;
  readonly writtenBytes: number;
  readonly flushes: number;
}

/** Totals since the boot. Undefined if `path` is not on a block device. */
export function diskWorkOf(path: string): DiskWork | undefined {
  const { dev } = statSync(path);
  const [major, minor] = [(dev >>> 8) & 0xfff, (dev & 0xff) | ((dev >>> 12) & 0xfff00)];
  const device = `/sys/dev/block/${major}:${minor}`;
  // A partition counts no flushes.
  const file = `${device}${existsSync(`${device}/partition`) ? '/..' : ''}/stat`;
  if (!existsSync(file)) return undefined;
  const counts = readFileSync(file, 'latin1').trim().split(/\s+/).map(Number);
  if (counts.length <= FIELDS.flushes) return undefined;
  return {
    writes: at(counts, FIELDS.writes),
    writtenBytes: SECTOR_BYTES * at(counts, FIELDS.sectors),
    flushes: at(counts, FIELDS.flushes),
  };
}
