// The store's file helpers: fsync, atomic replacement, and finding RocksDB's newest files.

import { open, readdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '../../../lib/process/files.ts';
import { codeOf } from './errors.ts';

/**
 * Fsyncs a file and returns its size, or undefined if it is missing and `mayBeMissing`. An fsync
 * covers writes made through any descriptor.
 */
export async function syncFile(
  file: string,
  options?: { readonly mayBeMissing: boolean },
): Promise<number | undefined> {
  const handle = await open(file, 'r').catch((error: unknown) => {
    if (options?.mayBeMissing === true && codeOf(error) === 'ENOENT') return undefined;
    throw error;
  });
  if (handle === undefined) return undefined;
  try {
    const { size } = await handle.stat();
    await handle.datasync();
    return size;
  } finally {
    await handle.close();
  }
}

/** Replaces a file so that a reader, or a crash at any time, finds the old content or the new. */
export async function replaceFile(file: string, content: string): Promise<void> {
  const temporary = `${file}.tmp`;
  const handle = await open(temporary, 'w', 0o600);
  try {
    await handle.writeFile(content);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(temporary, file);
  await syncDirectory(path.dirname(file));
}

/**
 * The highest-numbered files, newest first. Asynchronous because RocksDB may lock the directory
 * while creating files.
 */
export async function newestFiles(
  directory: string,
  name: RegExp,
  count: number,
): Promise<string[]> {
  return (await readdir(directory))
    .filter((found) => name.test(found))
    .sort((a, b) => Number.parseInt(b, 10) - Number.parseInt(a, 10))
    .slice(0, count);
}
