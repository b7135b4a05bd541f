// Sorts the names of a listing. Stores and file systems return them in any order and an archive has
// half a million, so they are sorted in small batches, which are packed and later merged.

import { at } from '../base/assert.ts';
import { countBefore } from '../base/count-before.ts';
import { nextTurn } from '../process/real-timers.ts';
import type { StoredFile } from './bucket.ts';
import { SORT_BATCH_NAMES, SORTED_FILES_PER_TURN } from './limits.ts';
import { canPack, detached, packNames, unpackNames } from './packed-names.ts';

type Batch = Iterator<string, undefined>;

/** Joins a name and a size. It sorts before all other characters, so the names decide the order. */
const SEPARATOR = '\x01';

export class NameSorter {
  readonly #batches: Batch[] = [];
  #names: string[] = [];

  add(name: string): void {
    if (this.#names.push(name) < SORT_BATCH_NAMES) return;
    const names = this.#names.sort();
    const isAscii = names.every(canPack);
    this.#batches.push(isAscii ? unpackNames(packNames(names)) : names.map(detached).values());
    this.#names = [];
  }

  /** Ascending, and each name once. Call it once, after the last `add`. */
  *sorted(): Generator<string> {
    /** The next name of each batch, in descending order. */
    const fronts: { readonly name: string; readonly batch: Batch }[] = [];
    const advance = (batch: Batch): void => {
      const name = batch.next().value;
      if (name === undefined) return;
      const place = countBefore(fronts.length, (i) => at(fronts, i).name > name);
      fronts.splice(place, 0, { name, batch });
    };
    [...this.#batches.splice(0), this.#names.sort().values()].forEach(advance);
    for (let front = fronts.pop(); front !== undefined; front = fronts.pop()) {
      advance(front.batch);
      if (fronts.at(-1)?.name !== front.name) yield front.name;
    }
  }
}

/** Reads all files before it yields the first, because any of them may sort first. */
export async function* sortedByName(files: AsyncIterable<StoredFile>): AsyncGenerator<StoredFile> {
  const sorter = new NameSorter();
  for await (const { name, sizeBytes } of files) sorter.add(`${name}${SEPARATOR}${sizeBytes}`);
  let count = 0;
  for (const row of sorter.sorted()) {
    const end = row.lastIndexOf(SEPARATOR);
    yield { name: row.slice(0, end), sizeBytes: Number(row.slice(end + 1)) };
    if (++count % SORTED_FILES_PER_TURN === 0) await nextTurn();
  }
}
