// One write transaction: the changes of one command, with the next main revision and ascending sub
// revisions. Writes immediately update the index and the backend's pending batch. There is no
// rollback, because all checks precede the first write. A transaction without changes consumes no
// revision. etcd: server/storage/mvcc/kvstore_txn.go.

import { assert } from '../../lib/base/assert.ts';
import type { Backend } from '../../lib/base/backend.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { KeyIndex } from './key-index.ts';
import { KeyValueReader, KeyValueWriter, storedKey } from './key-value.ts';
import type { MvccStats } from './mvcc-stats.ts';
import type { ValueCache } from './value-cache.ts';

/**
 * A transaction's bookkeeping arrays are reused up to this many changes; larger ones are released.
 */
const TXN_CHANGES_KEPT = 4096;

/** A transaction's changes in order; position i has sub revision i. */
export interface TxnChanges {
  readonly main: number;
  readonly count: number;
  /** The first change still held. Earlier ones were flushed by `passOn`. */
  readonly first: number;
  /** The index row of change i. */
  rowOf(i: number): number;
  /** True when change i is a deletion. */
  isTombstone(i: number): boolean;
  /** True when change i is a put that created the key. */
  isCreate(i: number): boolean;
  /** The stored KeyValue of change i. */
  valueOf(i: number): Uint8Array;
  /** The key of change i, sharing the stored bytes. */
  keyOf(i: number): Uint8Array;
}

/** The store interface that a transaction uses. */
export interface WriteTarget {
  readonly backend: Backend;
  readonly index: KeyIndex;
  readonly cache: ValueCache;
  readonly stats: MvccStats;
  /**
   * The newest KeyValues of [key, end), wire form of the end, own writes included; see
   * MvccStore.load.
   */
  loadCurrent(key: Uint8Array, rangeEnd: Uint8Array, into: Uint8Array[]): void;
  endWrite(changes: TxnChanges): void;
  /** Accepts changes from a transaction that is still open. */
  passChanges(changes: TxnChanges): void;
  /** The same as `endWrite`, after all changes were passed on. */
  endLongWrite(main: number): void;
}

const TOMBSTONE = 1;
const CREATE = 2;

export class WriteTxn implements TxnChanges {
  readonly #target: WriteTarget;
  readonly #writer: KeyValueWriter = new KeyValueWriter();
  readonly #reader: KeyValueReader = new KeyValueReader();
  #rows: number[] = [];
  #kinds: number[] = [];
  #values: Uint8Array[] = [];
  /**
   * The number of changes in the lists. The lists keep their length because V8 frees an array
   * truncated to zero.
   */
  #keptCount = 0;
  #main = 0;
  /** Changes that were passed on. */
  #first = 0;
  #open = false;
  #operationsBefore = 0;

  constructor(target: WriteTarget) {
    this.#target = target;
  }

  /** The revision its changes get. */
  get main(): number {
    return this.#main;
  }

  get count(): number {
    return this.#first + this.#keptCount;
  }

  get first(): number {
    return this.#first;
  }

  get isOpen(): boolean {
    return this.#open;
  }

  /** Called by the store only. */
  begin(main: number): void {
    assert(!this.#open, 'write transactions do not nest');
    this.#open = true;
    this.#main = main;
    this.#operationsBefore = this.#target.stats.operations;
  }

  rowOf(i: number): number {
    return this.#rows[i - this.#first] as number;
  }

  isTombstone(i: number): boolean {
    return this.#kinds[i - this.#first] === TOMBSTONE;
  }

  isCreate(i: number): boolean {
    return this.#kinds[i - this.#first] === CREATE;
  }

  valueOf(i: number): Uint8Array {
    return this.#values[i - this.#first] as Uint8Array;
  }

  keyOf(i: number): Uint8Array {
    return storedKey(this.valueOf(i), this.#reader);
  }

  /** Puts a key. `lease` 0n for none. The arguments are copied. */
  put(key: Uint8Array, value: Uint8Array, lease: bigint): void {
    const target = this.#target;
    const index = target.index;
    const main = this.#main;
    const sub = this.#first + this.#keptCount;
    const row = index.put(key, main, sub);
    const bytes = this.#writer.encode(key, value, index.create, main, index.version, lease);
    index.noteSize(row, main, sub, bytes.length);
    target.backend.putRevision(main, sub, false, bytes);
    target.cache.addWritten(main, sub, bytes);
    target.stats.puts++;
    target.stats.putBytes += key.length + value.length;
    this.#keep(row, index.version === 1 ? CREATE : 0, bytes);
  }

  /**
   * Deletes the keys of a range in key order and returns how many; `rangeEnd` as on the wire. With
   * `prevKvs` their KeyValues are appended to it first. The keys deleted are the changes from the
   * former `count` on.
   */
  deleteRange(key: Uint8Array, rangeEnd: Uint8Array, prevKvs?: Uint8Array[]): number {
    if (prevKvs !== undefined) this.#target.loadCurrent(key, rangeEnd, prevKvs);
    this.#target.stats.deletes++;
    const before = this.#keptCount;
    const index = this.#target.index;
    if (rangeEnd.length === 0) {
      const row = index.find(key);
      if (row !== 0 && index.isLive(row)) this.#delete(key);
    } else {
      this.deleteSome(key, rangeEnd, Number.POSITIVE_INFINITY);
    }
    return this.#keptCount - before;
  }

  /**
   * Deletes the first `max` keys of [key, rangeEnd), which must not be a single-key range. Returns
   * the next remaining key, if any.
   */
  deleteSome(key: Uint8Array, rangeEnd: Uint8Array, max: number): Uint8Array | undefined {
    const index = this.#target.index;
    const end = rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd;
    const live = index.countLive(key, end);
    if (live === 0) return undefined;
    const rows: number[] = [];
    index.walkLive(key);
    for (;;) {
      rows.push(index.walkId());
      if (rows.length === live || rows.length === max) break;
      index.walkNextLive();
    }
    let rest: Uint8Array | undefined;
    if (rows.length < live) {
      index.walkNextLive();
      rest = index.keyCopy(index.walkId());
    }
    for (let i = 0; i < rows.length; i++) this.#delete(index.keyView(rows[i] as number));
    return rest;
  }

  /** Flushes the changes so far, so that a huge transaction does not hold them all in memory. */
  passOn(): void {
    if (this.#keptCount === 0) return;
    this.#target.passChanges(this);
    this.#first += this.#keptCount;
    this.#forgetChanges();
  }

  /** Ends the transaction: readers and watchers see its changes. Returns the store's revision. */
  end(): number {
    assert(this.#open, 'the transaction is open');
    if (this.#first > 0) this.passOn();
    this.#open = false;
    const { count } = this;
    const { stats } = this.#target;
    if (stats.operations - this.#operationsBefore > 1) stats.txns++;
    if (count === 0) return this.#main - 1;
    if (this.#first > 0) {
      this.#first = 0;
      this.#target.endLongWrite(this.#main);
    } else {
      this.#target.endWrite(this);
      this.#forgetChanges();
    }
    return this.#main;
  }

  #delete(key: Uint8Array): void {
    const target = this.#target;
    const main = this.#main;
    const sub = this.#first + this.#keptCount;
    // The key may be a view of the index's own bytes: encoded first, so that nothing changes under
    // it.
    const bytes = this.#writer.encodeTombstone(key);
    const row = target.index.tombstone(key, main, sub);
    target.backend.putRevision(main, sub, true, bytes);
    this.#keep(row, TOMBSTONE, bytes);
  }

  #keep(row: number, kind: number, value: Uint8Array): void {
    const at = this.#keptCount++;
    this.#rows[at] = row;
    this.#kinds[at] = kind;
    this.#values[at] = value;
  }

  #forgetChanges(): void {
    if (this.#keptCount > TXN_CHANGES_KEPT) {
      this.#rows = [];
      this.#kinds = [];
      this.#values = [];
    } else {
      for (let i = 0; i < this.#keptCount; i++) this.#values[i] = EMPTY_BYTES;
    }
    this.#keptCount = 0;
  }
}
