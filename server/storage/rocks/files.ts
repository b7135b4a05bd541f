// Finds RocksDB's newest files.

import { readdir } from 'node:fs/promises';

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
