// The current state of every key in the index, as fixed-size rows in chunked typed arrays that grow
// without copying. A key keeps its row number ("id") while it is indexed; id 0 is null.
//
// A row holds the main and sub revision of the last modification, the create revision, the version
// (0 for a deleted key), the key's arena reference, the head of its history and the size of its
// newest record. They are adjacent because, with millions of keys, each separate location costs a
// cache miss.

import { assert } from '../../lib/base/assert.ts';
import { NumberTable } from './number-table.ts';

/** Entries of the index at most: a leaf slot keeps one of its 32 bits for "deleted". */
const INDEX_ENTRIES_MAX = 0x7fff_ffff;

// The first four are set together.
const MAIN = 0;
const SUB = 1;
const CREATE = 2;
const VERSION = 3;
const KEY = 4;
const HISTORY = 5;
const SIZE = 6;
const COLUMNS = 7;

export class EntryTable {
  readonly #rows: NumberTable = new NumberTable(COLUMNS);
  #nextId = 1;
  /** Freed rows, linked through their history column. */
  #freeHead = 0;

  /** One more than the highest id ever given: the end of a walk over all rows. */
  get endId(): number {
    return this.#nextId;
  }

  /** A row for a new key; its history is empty. */
  add(keyRef: number): number {
    let id = this.#freeHead;
    if (id !== 0) {
      this.#freeHead = this.history(id);
    } else {
      id = this.#nextId++;
      assert(id < INDEX_ENTRIES_MAX, 'the index has room for another key');
      this.#rows.reserve(id);
    }
    this.#rows.set(id, KEY, keyRef);
    this.setHistory(id, 0);
    return id;
  }

  /** Frees a row. Scans recognize freed rows by a key reference of 0. */
  remove(id: number): void {
    this.#rows.set(id, KEY, 0);
    this.setHistory(id, this.#freeHead);
    this.#freeHead = id;
  }

  /** Overwrites the current state of a row. `version` 0 makes it a tombstone. */
  set(id: number, main: number, sub: number, create: number, version: number): void {
    this.#rows.setFour(id, main, sub, create, version);
    this.#rows.set(id, SIZE, 0);
  }

  /** 0 if it is not known. A checkpoint has no sizes, so they are learned again by reading. */
  size(id: number): number {
    return this.#rows.get(id, SIZE);
  }

  setSize(id: number, sizeBytes: number): void {
    this.#rows.set(id, SIZE, sizeBytes);
  }

  main(id: number): number {
    return this.#rows.get(id, MAIN);
  }

  sub(id: number): number {
    return this.#rows.get(id, SUB);
  }

  create(id: number): number {
    return this.#rows.get(id, CREATE);
  }

  /** 0 for a deleted key. */
  version(id: number): number {
    return this.#rows.get(id, VERSION);
  }

  /** 0 for a row that is not in use. */
  keyRef(id: number): number {
    return this.#rows.get(id, KEY);
  }

  history(id: number): number {
    return this.#rows.get(id, HISTORY);
  }

  setHistory(id: number, head: number): void {
    this.#rows.set(id, HISTORY, head);
  }
}
