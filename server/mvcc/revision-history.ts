// Stores the older revisions of each key as a chain of blocks, newest block first, with ascending
// records in each. The current revision is in the entry table, so a key written once has no block.
//
// Worked example, blocks written [older | records]. Key "foo" was put at 2, 5, 6, deleted at 8, put at 9:
//   row: main 9, version 1                 history: [none | 2 v1, 5 v2, 6 v3, 8 tombstone]
// A block of 2^k cells holds its header and 2^k - 1 records. A full block below 128 cells is
// replaced by one twice as large; a full block of 128 cells stays and a new small one is put in
// front of it:
//   history: [B1 | 300 v1, 301 v2] -> B1: [none | 127 records]
// A lookup follows the chain by each block's first record, then searches one block. One that goes
// far back lists the chain's full blocks, and from then on such lookups search that list.
// Compaction truncates the chain at the block that holds the compact revision.

import { assert } from '../../lib/base/assert.ts';
import { NumberTable } from './number-table.ts';

/** Blocks of a key's history that a lookup follows before it searches: 1,000 versions. */
const HISTORY_WALK_BLOCKS = 8;

const PAGE_CLASS = 7;
const PAGE_CELLS = 1 << PAGE_CLASS;

// Columns of a record.
const MAIN = 0;
const SUB = 1;
const CREATE = 2;
const VERSION = 3;
const COLUMNS = 4;

// Columns of a header, the first cell of a block: its records are the cells [START, END).
const OLDER = 0;
const START = 1;
const END = 2;
const SIZE_CLASS = 3;

export class RevisionHistory {
  readonly #cells: NumberTable = new NumberTable(COLUMNS);
  /** Free blocks by size class, linked through the header's older-block column. */
  readonly #free: Uint32Array = new Uint32Array(PAGE_CLASS + 1);
  /** The blocks behind the head of a long chain, oldest first, by the newest of them. */
  readonly #lists: Map<number, number[]> = new Map();
  #topCell = PAGE_CELLS;
  #recordCount = 0;

  // The record last found by `find`.
  foundMain = 0;
  foundSub = 0;
  foundCreate = 0;
  foundVersion = 0;

  /** Total records across all keys. */
  get recordCount(): number {
    return this.#recordCount;
  }

  /** Adds a record newer than all others of the chain `head` (0 for none); returns the new head. */
  push(head: number, main: number, sub: number, create: number, version: number): number {
    const cells = this.#cells;
    const block = this.#writable(head);
    const cell = cells.get(block, END);
    cells.setFour(cell, main, sub, create, version);
    cells.set(block, END, cell + 1);
    this.#recordCount++;
    return block;
  }

  /**
   * Finds the newest record with main <= revision and leaves it in the found fields; false when
   * there is none.
   */
  find(head: number, revision: number): boolean {
    const cells = this.#cells;
    let block = head;
    for (let steps = 0; block !== 0 && this.#firstMain(block) > revision; steps++) {
      block = steps < HISTORY_WALK_BLOCKS ? cells.get(block, OLDER) : this.#search(head, revision);
    }
    if (block === 0) return false;
    const cell = this.#lastAtOrBelow(block, revision);
    this.foundMain = cells.get(cell, MAIN);
    this.foundSub = cells.get(cell, SUB);
    this.foundCreate = cells.get(cell, CREATE);
    this.foundVersion = cells.get(cell, VERSION);
    return true;
  }

  /**
   * Drops the records older than the newest one with main <= revision, and that one too with
   * `inclusive`. Returns the new head.
   */
  truncate(head: number, revision: number, inclusive: boolean): number {
    const cells = this.#cells;
    let block = head;
    let newer = 0;
    this.#dropList(head);
    while (block !== 0 && this.#firstMain(block) > revision) {
      newer = block;
      block = cells.get(block, OLDER);
    }
    if (block === 0) return head;
    const kept = this.#lastAtOrBelow(block, revision) + (inclusive ? 1 : 0);
    this.#recordCount -= kept - cells.get(block, START);
    this.free(cells.get(block, OLDER));
    cells.set(block, OLDER, 0);
    cells.set(block, START, kept);
    if (kept < cells.get(block, END)) return head;
    this.#freeBlock(block);
    if (newer === 0) return 0;
    cells.set(newer, OLDER, 0);
    return head;
  }

  /** Frees a whole chain. */
  free(head: number): void {
    const cells = this.#cells;
    let block = head;
    this.#dropList(head);
    while (block !== 0) {
      const older = cells.get(block, OLDER);
      this.#recordCount -= cells.get(block, END) - cells.get(block, START);
      this.#freeBlock(block);
      block = older;
    }
  }

  /**
   * Appends the records of a chain with main >= `from`, oldest first: main, sub, create and version
   * of each. False when it stopped at `limit` of them.
   */
  recordsFrom(head: number, from: number, limit: number, into: number[]): boolean {
    const cells = this.#cells;
    const blocks: number[] = [];
    for (let block = head; block !== 0; block = cells.get(block, OLDER)) {
      blocks.push(block);
      if (this.#firstMain(block) < from) break;
    }
    for (let block = blocks.pop(); block !== undefined; block = blocks.pop()) {
      const end = cells.get(block, END);
      for (let cell = cells.get(block, START); cell < end; cell++) {
        if (cells.get(cell, MAIN) < from) continue;
        if (into.length === COLUMNS * limit) return false;
        for (let column = 0; column < COLUMNS; column++) into.push(cells.get(cell, column));
      }
    }
    return true;
  }

  /** The newest block behind `head` that begins at or below `revision`; 0 for none. */
  #search(head: number, revision: number): number {
    const newest = this.#cells.get(head, OLDER);
    let blocks = this.#lists.get(newest);
    if (blocks === undefined) {
      blocks = [];
      for (let block = newest; block !== 0; block = this.#cells.get(block, OLDER))
        blocks.push(block);
      this.#lists.set(newest, blocks.reverse());
    }
    let low = 0;
    let high = blocks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#firstMain(blocks[middle] as number) <= revision) low = middle + 1;
      else high = middle;
    }
    return low === 0 ? 0 : (blocks[low - 1] as number);
  }

  /** Removes the list of a chain's blocks and returns it, if there is one. */
  #dropList(head: number): number[] | undefined {
    if (head === 0 || this.#lists.size === 0) return undefined;
    const newest = this.#cells.get(head, OLDER);
    const blocks = this.#lists.get(newest);
    this.#lists.delete(newest);
    return blocks;
  }

  #firstMain(block: number): number {
    return this.#cells.get(this.#cells.get(block, START), MAIN);
  }

  /** The last record of a block with main <= revision; its first record is known to have that. */
  #lastAtOrBelow(block: number, revision: number): number {
    let low = this.#cells.get(block, START);
    let high = this.#cells.get(block, END) - 1;
    while (low < high) {
      const middle = high - ((high - low) >>> 1);
      if (this.#cells.get(middle, MAIN) <= revision) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Returns a head block with space for one more record. */
  #writable(head: number): number {
    if (head === 0) return this.#newBlock(1, 0);
    const cells = this.#cells;
    const end = cells.get(head, END);
    const sizeClass = cells.get(head, SIZE_CLASS);
    if (end - head < 1 << sizeClass) return head;
    const start = cells.get(head, START);
    if (end - start <= 1 << (sizeClass - 1) && start > head + 1) {
      // Compaction emptied the front half or more: shifting is cheaper than a larger block.
      this.#copyRecords(head, head);
      return head;
    }
    if (sizeClass === PAGE_CLASS) {
      const blocks = this.#dropList(head);
      blocks?.push(head);
      if (blocks !== undefined) this.#lists.set(head, blocks);
      return this.#newBlock(2, head);
    }
    const grown = this.#newBlock(sizeClass + 1, cells.get(head, OLDER));
    this.#copyRecords(head, grown);
    this.#freeBlock(head);
    return grown;
  }

  /** Copies the records of `from` to the front of `to`, which may be the same block. */
  #copyRecords(from: number, to: number): void {
    const cells = this.#cells;
    const start = cells.get(from, START);
    const count = cells.get(from, END) - start;
    for (let i = 0; i < count; i++) {
      for (let column = 0; column < COLUMNS; column++) {
        cells.set(to + 1 + i, column, cells.get(start + i, column));
      }
    }
    cells.set(to, START, to + 1);
    cells.set(to, END, to + 1 + count);
  }

  #newBlock(sizeClass: number, older: number): number {
    const block = this.#allocate(sizeClass);
    this.#cells.set(block, OLDER, older);
    this.#cells.set(block, START, block + 1);
    this.#cells.set(block, END, block + 1);
    this.#cells.set(block, SIZE_CLASS, sizeClass);
    return block;
  }

  /** A free block: of the size itself, or half of a larger one, or a new page. */
  #allocate(sizeClass: number): number {
    let found = sizeClass;
    while (found <= PAGE_CLASS && this.#free[found] === 0) found++;
    let block: number;
    if (found > PAGE_CLASS) {
      found = PAGE_CLASS;
      block = this.#newPage();
    } else {
      block = this.#free[found] as number;
      this.#free[found] = this.#cells.get(block, OLDER);
    }
    while (found > sizeClass) {
      found--;
      this.#linkFree(block + (1 << found), found);
    }
    return block;
  }

  #newPage(): number {
    const block = this.#topCell;
    assert(block < 0xffff_0000, 'the revision history has room for another page');
    this.#topCell += PAGE_CELLS;
    this.#cells.reserve(this.#topCell - 1);
    return block;
  }

  #freeBlock(block: number): void {
    this.#linkFree(block, this.#cells.get(block, SIZE_CLASS));
  }

  #linkFree(block: number, sizeClass: number): void {
    this.#cells.set(block, OLDER, this.#free[sizeClass] as number);
    this.#free[sizeClass] = block;
  }
}
