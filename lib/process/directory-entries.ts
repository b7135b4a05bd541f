// Reads a directory of any size without holding up the event loop. Node cannot: `opendir` calls
// lstat on the event loop for each entry that has no type, as on NFS, and `readdir` creates all
// names in one turn. The latter serves where the C library is unavailable.

import { constants } from 'node:fs';
import { open, readdir } from 'node:fs/promises';
import { endianness } from 'node:os';
import { type CLibrary, cLibrary, systemFailure } from './c-library.ts';
import { DIRECTORY_READ_BYTES, DIRECTORY_TURN_ENTRIES } from './limits.ts';
import { nextTurn } from './real-timers.ts';

export interface DirectoryEntry {
  readonly name: string;
  /** True if the listing says that it is a regular file. Others may be one too. */
  readonly isKnownFile: boolean;
}

/** The offsets in Linux' `struct linux_dirent64`, and the type of a regular file. */
const [LENGTH_AT, TYPE_AT, NAME_AT] = [16, 18, 19];
const DT_REG = 8;

/** The entries in any order, in pieces that each get a turn of the event loop. */
export async function* directoryEntries(path: string): AsyncGenerator<readonly DirectoryEntry[]> {
  const read = nativeReader();
  if (read === undefined) return yield* portableEntries(path);
  await using directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  const bytes = Buffer.allocUnsafeSlow(DIRECTORY_READ_BYTES);
  for (;;) {
    const size = await new Promise<number>((resolve, reject) => {
      read(directory.fd, bytes, bytes.length, (error, result) => {
        if (error || result < 0) reject(error ?? systemFailure('scandir', path));
        else resolve(result);
      });
    });
    if (size === 0) return;
    yield entriesIn(bytes.subarray(0, size));
  }
}

function nativeReader(): ReturnType<CLibrary['directoryReader']> | undefined {
  try {
    return endianness() === 'LE' ? cLibrary().directoryReader() : undefined;
  } catch {
    return undefined;
  }
}

function entriesIn(records: Buffer): DirectoryEntry[] {
  const entries: DirectoryEntry[] = [];
  for (let at = 0; at < records.length; at += records.readUInt16LE(at + LENGTH_AT)) {
    const name = records.toString('utf8', at + NAME_AT, records.indexOf(0, at + NAME_AT));
    if (name === '.' || name === '..') continue;
    entries.push({ name, isKnownFile: records[at + TYPE_AT] === DT_REG });
  }
  return entries;
}

async function* portableEntries(path: string): AsyncGenerator<readonly DirectoryEntry[]> {
  const names = await readdir(path);
  while (names.length > 0) {
    yield names.splice(-DIRECTORY_TURN_ENTRIES).map((name) => ({ name, isKnownFile: false }));
    await nextTurn();
  }
}
