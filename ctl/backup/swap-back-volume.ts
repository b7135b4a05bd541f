// Runs `etcdutl swap-back` as an init container for a 0.1.0 member. It runs again whenever the node
// restarts, and deletes the old store because there is no shell to do that manually.

import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { remove, replaceFile } from '../../lib/process/durable-files.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import { hasStore } from '../../server/storage/rocks/opening/generation-directory.ts';
import { readSaved } from './saved-database.ts';

/** Resolves with whether there was a store to convert. */
export async function swapBackVolume(
  dataDir: string,
  convert: () => Promise<void> | void,
): Promise<boolean> {
  const { member, rocks, bbolt } = dataPaths(dataDir);
  const stamp = `${dataDir}.swapped-back`;
  // Every later release writes this file when it starts.
  const isOld = existsSync(stamp) && !existsSync(join(rocks, 'FORMAT'));
  if (isOld || !(await hasStore(rocks))) return false;
  await convert();
  // Read every record, so that the old store is deleted only if the copy is intact.
  await readSaved(bbolt);
  for (const name of await readdir(member)) {
    if (name.startsWith('rocks.old')) await remove(join(member, name));
  }
  await replaceFile(stamp, '', 0o644);
  return true;
}
