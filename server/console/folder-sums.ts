// Sums keys by folder at every level in one pass, and finds the level at which the weight is.
// Keys come in order, so a folder is complete when the next begins. Only the heaviest of its
// siblings keeps its children, which bounds the memory.
//
//   /registry/ 100            /registry/jobs/batch/ 99     its keys are too small to replace it
//                       ->    /registry/leases/      1

import type { Binary, SizeQuery } from './api.ts';
import { folderEnd, listed } from './intervals.ts';
import {
  EXPANDED_CHILD_FRACTION,
  EXPANDED_FRACTION,
  LEVELS_MAX,
  LISTED_KEY_BYTES_MAX,
} from './limits.ts';

interface Folder<Sum> {
  readonly name: Binary;
  readonly sum: Sum;
  children: Folder<Sum>[];
  /** Of the children that are complete. */
  heaviest?: Folder<Sum>;
}

export class FolderSums<Sum extends object> {
  readonly #query: SizeQuery;
  readonly #zero: Sum;
  readonly #weightOf: (sum: Sum) => number;
  readonly #root: Folder<Sum>;

  constructor(query: SizeQuery, zero: Sum, weightOf: (sum: Sum) => number) {
    this.#query = query;
    this.#zero = zero;
    this.#weightOf = weightOf;
    this.#root = { name: '', sum: { ...zero }, children: [] };
  }

  get total(): Sum {
    return this.#root.sum;
  }

  /** Returns the sums that the next key counts for, including the total. */
  enter(fullKey: Binary): Sum[] {
    const key = fullKey.length > LISTED_KEY_BYTES_MAX ? listed(fullKey) : fullKey;
    const sums = [this.total];
    let folder = this.#root;
    let end = this.#query.prefix.length;
    do {
      end = folderEnd(key, this.#query.separator, end);
      folder = this.#childOf(folder, end === 0 ? key : key.slice(0, end));
      sums.push(folder.sum);
    } while (end > 0 && sums.length <= LEVELS_MAX);
    return sums;
  }

  /**
   * The first level, in which a folder with nearly all the weight is replaced by its children, as
   * long as one of their folders then leads. Empty if none is replaced.
   */
  expanded(): { readonly name: Binary; readonly sum: Sum }[] {
    const weight = (folder?: Folder<Sum>): number => (folder ? this.#weightOf(folder.sum) : 0);
    const firstLevel = this.#ranked(this.#root.children);
    let rows = firstLevel;
    for (;;) {
      const [first, ...others] = rows;
      const children = this.#ranked(first?.children ?? []);
      const [child] = children;
      const leads =
        weight(first) >= EXPANDED_FRACTION * weight(this.#root) &&
        weight(child) > Math.max(EXPANDED_CHILD_FRACTION * weight(first), weight(others[0]));
      if (!leads || child?.children.length === 0) break;
      rows = this.#ranked([...children, ...others]);
    }
    return rows === firstLevel ? [] : rows.slice(0, this.#query.limit);
  }

  #childOf(parent: Folder<Sum>, name: Binary): Folder<Sum> {
    const last = parent.children.at(-1);
    if (last?.name === name) return last;
    const { heaviest } = parent;
    if (last !== undefined) {
      const wins = !heaviest || this.#weightOf(last.sum) > this.#weightOf(heaviest.sum);
      const loser = wins ? heaviest : last;
      if (loser !== undefined) Object.assign(loser, { children: [], heaviest: undefined });
      if (wins) parent.heaviest = last;
    }
    if (parent.children.length > 2 * this.#query.limit)
      parent.children = this.#ranked(parent.children);
    const child = { name, sum: { ...this.#zero }, children: [] };
    parent.children.push(child);
    return child;
  }

  /** Keeps one more than the limit, so that even a single row is compared with the next. */
  #ranked(folders: readonly Folder<Sum>[]): Folder<Sum>[] {
    return folders
      .toSorted((a, b) => this.#weightOf(b.sum) - this.#weightOf(a.sum))
      .slice(0, this.#query.limit + 1);
  }
}
