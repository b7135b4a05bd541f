// Resolves name conflicts: a directory where the store needs a file, or the reverse. The store did
// not create these, so they are moved and never deleted.

import { mkdtemp, readdir } from 'node:fs/promises';
import path from 'node:path';
import type { Logger } from '../../../../lib/base/logger.ts';
import { ignoreMissing } from '../../../../lib/process/durable-files.ts';
import { GENERATION_NAME } from '../generations/pointer.ts';
import { SYNCED_FILE } from '../generations/synced-logs.ts';
import { CHECKPOINT_FILE } from '../limits.ts';
import { ASIDE_DIRECTORY, setAside } from './set-aside.ts';

const FILES = ['CURRENT', SYNCED_FILE, CHECKPOINT_FILE].flatMap((name) => [name, `${name}.tmp`]);

/** Moves each into a new folder of the store; not into `aside`, whose old folders are deleted. */
export async function moveStrangers(store: string, live: string, logger: Logger): Promise<void> {
  for (const stranger of [...(await strangersIn(store)), ...(await strangersIn(live))]) {
    const folder = await mkdtemp(path.join(store, 'invalid-'));
    await setAside(stranger, folder);
    logger.warn('moved an invalid file whose name the store needs', { path: stranger, to: folder });
  }
}

async function strangersIn(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(ignoreMissing);
  return (entries ?? [])
    .filter((entry) =>
      entry.isDirectory()
        ? FILES.includes(entry.name)
        : entry.isFile() && (entry.name === ASIDE_DIRECTORY || GENERATION_NAME.test(entry.name)),
    )
    .map(({ name }) => path.join(directory, name));
}
