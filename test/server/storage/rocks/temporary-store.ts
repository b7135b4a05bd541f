// The temporary directories of this folder's tests and the stores opened in them.

import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { GenerationFiller } from '../../../../server/storage/rocks/bulk/fill-generation.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';

/** A directory that is removed after the test. */
export async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(path.join(tmpdir(), 'rocks-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

/** A store that is closed after the test; in a directory of its own unless one is given. */
export async function openStore(directory?: string): Promise<RocksBackend> {
  const store = await RocksBackend.open({
    directory: directory ?? (await temporaryDirectory()),
    logger: SILENT_LOGGER,
  });
  onTestFinished(() => store.close());
  await store.removeLeftovers();
  return store;
}

export function replaceContents({ replacer }, buckets) {
  return replacer.replaceWith(() =>
    replacer.build((empty, signal) => new GenerationFiller(empty, signal).importBuckets(buckets)),
  );
}

/** The options of the revisions' column, as RocksDB last saved them. */
export function revisionOptionsOf({ path }: { path: string }): Record<string, string> {
  const newest = readdirSync(path)
    .filter((name) => /^OPTIONS-\d+$/.test(name))
    .sort()
    .at(-1);
  const [, section = ''] = readFileSync(`${path}/${newest}`, 'utf8').split(/\[CFOptions "\w+"\]/);
  return Object.fromEntries([...section.matchAll(/^ +(\w+)=(.*)$/gm)].map(([, ...pair]) => pair));
}
