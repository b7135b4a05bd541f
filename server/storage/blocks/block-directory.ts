// The directory of all blocks, in memory: which block holds a revision, with its size and checksum.
// Blocks are therefore read by their exact key, and no read steps over deleted ones.
//
// It is saved in pages, in the same batch as the blocks that they describe. The newest entries, the
// tail, are not saved until they fill a page: a start finds them by reading those blocks.

import { assert, at } from '../../../lib/base/assert.ts';
import { concatBytes } from '../../../lib/base/bytes.ts';
import { isBefore } from '../../../lib/base/revision-key.ts';
import type { BlockEntry } from './block.ts';
import { EntryList } from './entry-list.ts';

/** Entries of a directory page, which is written whole when one of its blocks changes. */
export const PAGE_ENTRIES = 128;

/** The memory of one page: its entries of 44 bytes, and the objects that hold them. */
const PAGE_MEMORY_BYTES = 48 * PAGE_ENTRIES;

/** The last page is saved early when its blocks have this size, since a start reads them. */
const UNSAVED_BLOCK_BYTES_MAX = 8 * 1024 * 1024;

/** Pages ascend by id as they do by revision. */
export interface DirectoryPage {
  readonly id: number;
  readonly entries: EntryList;
}

export class BlockDirectory {
  /** The last one is the tail, and only it may be empty. */
  readonly #pages: DirectoryPage[];
  readonly #changed: Set<DirectoryPage> = new Set();
  #tailBytes = 0;

  constructor(saved: readonly DirectoryPage[]) {
    this.#pages = [...saved, { id: (saved.at(-1)?.id ?? 0) + 1, entries: new EntryList() }];
  }

  get last(): BlockEntry | undefined {
    return this.#entryBefore(this.#pages.length - 1, this.#tail.entries.length);
  }

  /** The estimated memory use, assuming that every page is full. */
  get memoryBytes(): number {
    return this.#pages.length * PAGE_MEMORY_BYTES;
  }

  /** The first block that ends at or after a revision. */
  from(main: number, sub: number): BlockEntry | undefined {
    const { entries } = at(this.#pages, this.#pageOf(main, sub));
    const i = entries.firstFrom(main, sub);
    return i < entries.length ? entries.at(i) : undefined;
  }

  before({ lastMain, lastSub }: BlockEntry): BlockEntry | undefined {
    const page = this.#pageOf(lastMain, lastSub);
    return this.#entryBefore(page, at(this.#pages, page).entries.firstFrom(lastMain, lastSub));
  }

  /** Visits the blocks that end at or after a revision, until `visit` returns false. */
  walk(main: number, sub: number, visit: (entry: BlockEntry) => boolean): void {
    for (let page = this.#pageOf(main, sub); page < this.#pages.length; page++) {
      const { entries } = at(this.#pages, page);
      for (let i = entries.firstFrom(main, sub); i < entries.length; i++) {
        if (!visit(entries.at(i))) return;
      }
    }
  }

  /** A copy of all entries, as the bytes of an EntryList. */
  toBytes(): Uint8Array {
    return concatBytes(this.#pages.map(({ entries }) => entries.bytes));
  }

  append(entry: BlockEntry): void {
    const { last } = this;
    assert(
      last === undefined || isBefore(last.lastMain, last.lastSub, entry.firstMain, entry.firstSub),
      'blocks ascend',
    );
    const { entries } = this.#tail;
    entries.push(entry);
    this.#tailBytes += entry.payloadBytes;
    if (entries.length >= PAGE_ENTRIES || this.#tailBytes >= UNSAVED_BLOCK_BYTES_MAX) this.#seal();
  }

  /** Replaces adjacent blocks with blocks that hold their surviving records. */
  replace(removed: readonly BlockEntry[], added: readonly BlockEntry[]): void {
    const { lastMain, lastSub } = at(removed, 0);
    const first = this.#pageOf(lastMain, lastSub);
    let end = first;
    for (let done = 0; done < removed.length; end++) {
      const page = at(this.#pages, end);
      const start = page.entries.firstFrom(lastMain, lastSub);
      const count = Math.min(removed.length - done, page.entries.length - start);
      for (let i = 0; i < count; i++) {
        assert(page.entries.at(start + i).crc === at(removed, done++).crc, 'the block is current');
      }
      page.entries.splice(start, count, end === first ? added : []);
      if (page !== this.#tail) this.#changed.add(page);
    }
    for (let page = end - 1; page >= first; page--) this.#mergeBack(page);
  }

  /** Hands over the pages that changed since the last call. An empty one is to be deleted. */
  saveChanges(save: (page: DirectoryPage) => void): void {
    if (this.#changed.size === 0) return;
    for (const page of this.#changed) save(page);
    this.#changed.clear();
  }

  get #tail(): DirectoryPage {
    return at(this.#pages, this.#pages.length - 1);
  }

  #seal(): void {
    const tail = this.#tail;
    if (tail.entries.length === 0) return;
    this.#changed.add(tail);
    this.#pages.push({ id: tail.id + 1, entries: new EntryList() });
    this.#tailBytes = 0;
  }

  /** Drops a saved page that is empty or fits into the one before it. */
  #mergeBack(index: number): void {
    if (index === this.#pages.length - 1) return;
    const { entries } = at(this.#pages, index);
    if (entries.length > 0) {
      const previous = this.#pages[index - 1];
      if (previous === undefined || previous.entries.length + entries.length > PAGE_ENTRIES) return;
      previous.entries.splice(previous.entries.length, 0, entries.toArray());
      entries.splice(0, entries.length, []);
      this.#changed.add(previous);
    }
    this.#pages.splice(index, 1);
    // A start would otherwise look for the tail among all the deleted blocks before it.
    if (index === this.#pages.length - 1) this.#seal();
  }

  #entryBefore(page: number, i: number): BlockEntry | undefined {
    if (i > 0) return at(this.#pages, page).entries.at(i - 1);
    if (page === 0) return undefined;
    const { entries } = at(this.#pages, page - 1);
    return entries.at(entries.length - 1);
  }

  /** The first page that ends at or after a revision, or else the tail. */
  #pageOf(main: number, sub: number): number {
    let low = 0;
    let high = this.#pages.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { entries } = at(this.#pages, middle);
      if (entries.endsBefore(entries.length - 1, main, sub)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
