// Finds RocksDB's newest files. They are asked for hundreds of times a second, and a large store
// has hundreds of files, so the directory is read again only when it has changed.

import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';

/** Twice the longest tick of the clock from which Linux takes modification times. */
const FILE_CLOCK_MS = 20;

export class NewestFiles {
  readonly #directory: string;
  readonly #pattern: RegExp;
  readonly #count: number;
  #names: readonly string[] = [];
  /** The directory's modification time for which the names are valid. */
  #modifiedMs: number | undefined = undefined;

  constructor(directory: string, pattern: RegExp, count: number) {
    this.#directory = directory;
    this.#pattern = pattern;
    this.#count = count;
  }

  /** Newest first. Asynchronous because RocksDB may lock the directory while creating files. */
  async names(): Promise<readonly string[]> {
    const { mtimeMs } = statSync(this.#directory);
    if (mtimeMs === this.#modifiedMs) return this.#names;
    // A second change within one timestamp tick is invisible, and a tick may last a second.
    const isSettled = Date.now() - mtimeMs > FILE_CLOCK_MS && mtimeMs % 1000 !== 0;
    this.#names = (await readdir(this.#directory))
      .filter((name) => this.#pattern.test(name))
      .sort((a, b) => Number.parseInt(b, 10) - Number.parseInt(a, 10))
      .slice(0, this.#count);
    this.#modifiedMs = isSettled ? mtimeMs : undefined;
    return this.#names;
  }
}
