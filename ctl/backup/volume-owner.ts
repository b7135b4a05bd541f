// Records the owner of a volume before any data is written. A static volume may contain another
// cluster's data, which a restarted container must distinguish from its own.

import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { USED_VOLUME } from '../../lib/base/used-volume.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { makeDirectories, remove, replaceFile } from '../../lib/process/durable-files.ts';

const OWNER_FILE = 'etcd-ts-owner';

/** Throws ExitError, and changes nothing, if `data` in the volume has files of another owner. */
export async function claimVolume(directory: string, owner: string): Promise<void> {
  const recorded = await ownerOf(directory);
  if (recorded === owner) return;
  if (await hasData(directory)) {
    const whose = recorded === undefined ? '' : ` (${recorded})`;
    const remedy = `use another volume, or empty ${join(directory, 'data')}`;
    throw new ExitError(Exit.error, `${USED_VOLUME}${whose}; nothing was changed: ${remedy}`);
  }
  await makeDirectories(directory, 0o700);
  await replaceFile(join(directory, OWNER_FILE), `${owner}\n`);
}

/** Removes the claim after a failure, unless data was written. */
export async function releaseVolume(directory: string): Promise<void> {
  if (!(await hasData(directory))) await remove(join(directory, OWNER_FILE));
}

export async function ownerOf(directory: string): Promise<string | undefined> {
  const path = join(directory, OWNER_FILE);
  return existsSync(path) ? (await readFile(path, 'utf8')).trimEnd() : undefined;
}

async function hasData(directory: string): Promise<boolean> {
  const path = join(directory, 'data');
  return existsSync(path) && (await readdir(path)).some((name) => name !== 'lost+found');
}
