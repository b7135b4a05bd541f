// A set of revisions stored as numbers, with one short list per main revision instead of strings or
// objects.

export class RevisionSet {
  /** main -> list of sub * 2 + (1 for a tombstone). */
  #marks: Map<number, number[]>;

  constructor() {
    this.#marks = new Map();
  }

  get isEmpty(): boolean {
    return this.#marks.size === 0;
  }

  add(main: number, sub: number, tombstone: boolean): void {
    const mark = markOf(sub, tombstone);
    const marks = this.#marks.get(main);
    if (marks === undefined) this.#marks.set(main, [mark]);
    else marks.push(mark);
  }

  has(main: number, sub: number, tombstone: boolean): boolean {
    if (this.#marks.size === 0) return false;
    return this.#marks.get(main)?.includes(markOf(sub, tombstone)) ?? false;
  }

  clear(): void {
    // A Map that is cleared keeps its lists until a full collection: see base/number-map.ts.
    if (this.#marks.size > 0) this.#marks = new Map();
  }
}

function markOf(sub: number, tombstone: boolean): number {
  return sub * 2 + (tombstone ? 1 : 0);
}
