// Manages the log's preallocated space and the temporary names of prepared segments. These files
// are deleted at every startup. A name occupied by a directory is skipped.
import type { FileSystem } from '../file-system.ts';
import type { LogEnd } from './read-log.ts';

const RESERVE_NAME = /^[0-9]+\.tmp$/;

/** Returns two unused names. Existing files with such names were left by an earlier process. */
export function freeReserveNames(fileSystem: FileSystem, directory: string): [string, string] {
  const free: string[] = [];
  for (let i = 0; free.length < 2; i++) {
    if (!fileSystem.exists(`${directory}/${i}.tmp`)) free.push(`${i}.tmp`);
  }
  return [free[0] ?? '', free[1] ?? ''];
}

/** Frees preallocated space: prepared segments and the unused end of the last segment. */
export function releaseReserve(fileSystem: FileSystem, directory: string, end: LogEnd): void {
  removeReserve(fileSystem, directory);
  // Keep a torn write for inspection.
  if (end.torn) return;
  const file = fileSystem.open(`${directory}/${end.segment.name}`, 'write');
  try {
    file.truncate(end.offset);
  } finally {
    file.close();
  }
}

/** Deletes prepared but unused segments. */
export function removeReserve(fileSystem: FileSystem, directory: string): void {
  if (!fileSystem.exists(directory)) return;
  for (const name of fileSystem.list(directory)) {
    if (RESERVE_NAME.test(name)) fileSystem.remove(`${directory}/${name}`);
  }
}
