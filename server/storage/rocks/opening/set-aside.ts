// Keeps a bounded number of suspect files for later inspection. Each startup uses its own folder,
// such as `<directory>/aside/2026-12-18T15.04.05Z/`.

import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { makeDirectories, move } from '../../../../lib/process/durable-files.ts';

/**
 * Set-aside folders to retain. Each may be as large as the database, and older ones are unlikely to
 * be inspected.
 */
const ASIDE_COUNT_MAX = 3;

export const ASIDE_DIRECTORY = 'aside';

/** A new folder in a store's directory, durable; the oldest ones beyond a few are removed. */
export async function makeAsideFolder(directory: string): Promise<string> {
  const aside = path.join(directory, ASIDE_DIRECTORY);
  const name = new Date().toISOString().replaceAll(':', '.');
  const folder = path.join(aside, name);
  await makeDirectories(folder, 0o700);
  const old = (await readdir(aside)).sort().slice(0, -ASIDE_COUNT_MAX);
  for (const one of old) await rm(path.join(aside, one), { recursive: true, force: true });
  return folder;
}

/** Moves a file or directory into a folder of `makeAsideFolder`. */
export async function setAside(file: string, folder: string): Promise<void> {
  await move(file, path.join(folder, path.basename(file)));
}
