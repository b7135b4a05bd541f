// Lists the files below a directory in the order of their names. The file system returns them in
// any order and an archive has half a million, so they are sorted in small batches and then merged.

import type { Dirent } from 'node:fs';
import { opendir } from 'node:fs/promises';
import { join } from 'node:path';
import { at } from '../base/assert.ts';
import { checkName } from './bucket.ts';
import { FOLDER_READ_ENTRIES, FOLDER_SORT_NAMES } from './limits.ts';
import { packNames, unpackNames } from './packed-names.ts';

/** The paths below `root` that begin with `prefix`, without hidden files. */
export async function* sortedFiles(
  root: string,
  prefix: string,
  isSkipped: (part: string) => boolean,
): AsyncGenerator<string> {
  const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const start = prefix.slice(folder.length);
  const batches: Iterator<string, undefined>[] = [];
  const folders: string[] = [];
  let files: string[] = [];
  for await (const entry of await entriesOf(join(root, folder))) {
    const { name } = entry;
    if (!name.startsWith(start) || isSkipped(name)) continue;
    if (entry.isDirectory()) folders.push(`${name}/`);
    if (!entry.isFile() || name.startsWith('.')) continue;
    checkName(folder + name);
    if (files.push(name) < FOLDER_SORT_NAMES) continue;
    batches.push(unpackNames(packNames(files.sort())));
    files = [];
  }
  for (const name of merged([...batches, [...files, ...folders].sort().values()])) {
    if (name.endsWith('/')) yield* sortedFiles(root, folder + name, isSkipped);
    else yield folder + name;
  }
}

/** In any order. A missing directory has none. */
export async function entriesOf(directory: string): Promise<AsyncIterable<Dirent> | Dirent[]> {
  try {
    return await opendir(directory, { bufferSize: FOLDER_READ_ENTRIES });
  } catch (error) {
    if (error instanceof Error && Reflect.get(error, 'code') === 'ENOENT') return [];
    throw error;
  }
}

function* merged(batches: readonly Iterator<string, undefined>[]): Generator<string> {
  /** The next name of each batch, in descending order. */
  const fronts: { readonly name: string; readonly batch: Iterator<string, undefined> }[] = [];
  const advance = (batch: Iterator<string, undefined>): void => {
    const name = batch.next().value;
    if (name === undefined) return;
    let [low, high] = [0, fronts.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (at(fronts, middle).name > name) low = middle + 1;
      else high = middle;
    }
    fronts.splice(low, 0, { name, batch });
  };
  batches.forEach(advance);
  for (let front = fronts.pop(); front !== undefined; front = fronts.pop()) {
    yield front.name;
    advance(front.batch);
  }
}
