// Loads the rows of one tree at one revision, and caches the most recently fetched pages.
import type { Binary, Outline, Tree, TreeRow } from '../../server/console/api.ts';
import { PAGE_ROWS, PAGES_MAX } from '../limits.ts';
import { ask } from '../requests.ts';

export class RowPages {
  readonly tree: Tree;
  readonly #outline: Outline;
  readonly #pages = new Map<number, readonly TreeRow[]>();

  constructor(tree: Tree, outline: Outline) {
    this.tree = tree;
    this.#outline = outline;
  }

  /**
   * Preloads the pages around a row, so that it replaces the previous tree without a blank frame.
   */
  static async open(tree: Tree, row: number, signal: AbortSignal): Promise<RowPages> {
    const pages = new RowPages(tree, await ask('outline', tree, signal));
    for (const page of pages.missingNear(row)) await pages.load(page, signal);
    return pages;
  }

  get rowCount(): number {
    return this.#outline.rowCount;
  }

  at(row: number): TreeRow | undefined {
    return this.#pages.get(Math.floor(row / PAGE_ROWS))?.[row % PAGE_ROWS];
  }

  /** The pages near a row that are not loaded yet, the most urgent first. */
  missingNear(row: number): number[] {
    const own = Math.floor(Math.min(row, this.rowCount - 1) / PAGE_ROWS);
    return [own, own + 1, own - 1].filter(
      (page) => page >= 0 && page * PAGE_ROWS < this.rowCount && !this.#pages.has(page),
    );
  }

  /** Undefined if the key has no row: it does not exist, or its folder is collapsed. */
  async find(key: Binary, signal: AbortSignal): Promise<number | undefined> {
    const { marks, stride } = this.#outline;
    const before = marks.filter((mark) => mark.key <= key);
    const from = before.at(-1);
    if (from === undefined) return undefined;
    const rows = await ask('row-of', { ...this.tree, from, key }, signal);
    return rows === null ? undefined : (before.length - 1) * stride + rows;
  }

  async load(page: number, signal: AbortSignal): Promise<void> {
    const { marks, stride } = this.#outline;
    const first = page * PAGE_ROWS;
    const from = marks[Math.floor(first / stride)];
    if (from === undefined) throw new RangeError(`the tree has no row ${first}`);
    const request = { ...this.tree, from, skip: first % stride, limit: PAGE_ROWS };
    this.#pages.set(page, await ask('rows', request, signal));
    for (const old of [...this.#pages.keys()].slice(0, -PAGES_MAX)) this.#pages.delete(old);
  }
}
