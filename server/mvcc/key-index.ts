// Tracks which keys exist at which revision: etcd's treeIndex and keyIndex
// (server/storage/mvcc/index.go, key_index.go) in typed arrays. It holds no values; a row gives the
// {main, sub} under which the backend stores the KeyValue.
//
// Worked example, the life of key "a":
//   put at 2, put at 3, delete at 5, put at 7
//     row: main 7 create 7 version 1         history: 2 v1, 3 v2, 5 tombstone
//     at(3) -> main 3 create 2 version 2     at(5), at(6) -> does not exist     at(1) -> does not exist
//   compact(3): history 3 v2, 5 tombstone    what was written before 3 can no longer be asked for
//   compact(5): history 5 tombstone          etcd keeps a tombstone exactly at the compact revision
//   compact(6): history empty                nothing before 7 is visible at 6 or later
//   delete at 8, compact(8): row: tombstone at 8; compact(9): the row and the key are gone
// etcd groups revisions into lifetimes ("generations") that end with a tombstone. Here the
// equivalent is that every record carries its create revision and version, and a tombstone has
// version 0.

import { assert, broken } from '../../lib/base/assert.ts';
import { EntryTable } from './entry-table.ts';
import { KeyArena } from './key-arena.ts';
import { KeyHash } from './key-hash.ts';
import { KeyTree } from './key-tree.ts';
import { RevisionHistory } from './revision-history.ts';

/** What the index takes at most for a key beside its bytes, and for each older revision. */
const INDEX_KEY_BYTES = 60;
const INDEX_HISTORY_BYTES = 32;

export class KeyIndex {
  readonly #arena: KeyArena = new KeyArena();
  readonly #entries: EntryTable = new EntryTable();
  readonly #history: RevisionHistory = new RevisionHistory();
  readonly #tree: KeyTree = new KeyTree(this.#arena, this.#entries);
  readonly #hash: KeyHash = new KeyHash(this.#arena, this.#entries);
  /** Rows 1 to this one came from an index checkpoint and may not be in the hash table yet. */
  #lastUnhashed = 0;

  // The result of the last `at` or `put`.
  main = 0;
  sub = 0;
  create = 0;
  version = 0;

  /** Keys that exist at the current revision. */
  get liveCount(): number {
    return this.#tree.liveCount;
  }

  /** All keys, including deleted ones that still have history. */
  get size(): number {
    return this.#tree.size;
  }

  /** The number of older revisions, excluding each key's current one. */
  get historyCount(): number {
    return this.#history.recordCount;
  }

  /** Bytes the keys themselves take. */
  get keyBytes(): number {
    return this.#arena.usedBytes;
  }

  /** An estimate of all its memory. */
  get memoryBytes(): number {
    return this.keyBytes + INDEX_KEY_BYTES * this.size + INDEX_HISTORY_BYTES * this.historyCount;
  }

  /** One more than the highest row id: the end of a walk over all rows by id. */
  get endId(): number {
    return this.#entries.endId;
  }

  /** The row of a key, 0 when it is not known. Ends a walk. */
  find(key: Uint8Array): number {
    const id = this.#hash.find(key);
    return id !== 0 || this.#hash.isComplete ? id : this.#tree.find(key);
  }

  /** True when the key of the row exists at the current revision. */
  isLive(id: number): boolean {
    return this.#entries.version(id) !== 0;
  }

  /** True when the row is in use. */
  isUsed(id: number): boolean {
    return this.#entries.keyRef(id) !== 0;
  }

  /** The key of a row, valid until the index changes; not to be kept. */
  keyView(id: number): Uint8Array {
    return this.#arena.view(this.#entries.keyRef(id));
  }

  keyLength(id: number): number {
    return this.#arena.lengthOf(this.#entries.keyRef(id));
  }

  /** Copies the key of a row into `target`, from `start` on. */
  writeKey(id: number, target: Uint8Array, start: number): void {
    this.#arena.write(this.#entries.keyRef(id), target, start);
  }

  /** A copy of the key of a row. */
  keyCopy(id: number): Uint8Array {
    return this.#arena.copy(this.#entries.keyRef(id));
  }

  /** Returns true if the row's key existed at `revision`, and loads that state into the fields. */
  at(id: number, revision: number): boolean {
    const main = this.#entries.main(id);
    if (main <= revision) {
      const version = this.#entries.version(id);
      if (version === 0) return false;
      this.main = main;
      this.sub = this.#entries.sub(id);
      this.create = this.#entries.create(id);
      this.version = version;
      return true;
    }
    const history = this.#history;
    if (!history.find(this.#entries.history(id), revision)) return false;
    if (history.foundVersion === 0) return false;
    this.main = history.foundMain;
    this.sub = history.foundSub;
    this.create = history.foundCreate;
    this.version = history.foundVersion;
    return true;
  }

  /**
   * As `at`, but as it was after the first `changes` changes of the transaction with that revision.
   */
  atChange(id: number, revision: number, changes: number): boolean {
    if (!this.#newestAt(id, revision)) return false;
    if (this.main < revision || this.sub < changes) return this.version !== 0;
    const records: number[] = [];
    this.recordsFrom(id, revision, Number.POSITIVE_INFINITY, records);
    let after = 0;
    while (records[after] === revision && (records[after + 1] as number) < changes) after += 4;
    if (after === 0) return this.at(id, revision - 1);
    this.main = revision;
    this.sub = records[after - 3] as number;
    this.create = records[after - 2] as number;
    this.version = records[after - 1] as number;
    return this.version !== 0;
  }

  /** The size of record {main, sub}, if it is the newest of its row and was noted; otherwise 0. */
  sizeOf(id: number, main: number, sub: number): number {
    const entries = this.#entries;
    return entries.main(id) === main && entries.sub(id) === sub ? entries.size(id) : 0;
  }

  noteSize(id: number, main: number, sub: number, sizeBytes: number): void {
    const entries = this.#entries;
    if (entries.main(id) === main && entries.sub(id) === sub) entries.setSize(id, sizeBytes);
  }

  /** Records a put and returns the row. The fields receive its create revision and version. */
  put(key: Uint8Array, main: number, sub: number): number {
    const id = this.find(key);
    if (id === 0) return this.#insert(key, main, sub, main, 1);
    const version = this.#entries.version(id);
    const create = version === 0 ? main : this.#entries.create(id);
    this.#replace(id, key, main, sub, create, version + 1);
    return id;
  }

  /**
   * Records a put whose create revision and version are known: from a stored KeyValue, at restore.
   */
  restorePut(key: Uint8Array, main: number, sub: number, create: number, version: number): number {
    const id = this.find(key);
    if (id === 0) return this.#insert(key, main, sub, create, version);
    this.#replace(id, key, main, sub, create, version);
    return id;
  }

  /**
   * Records a stored tombstone during restore. A tombstone without a preceding put, left by a
   * compaction at its revision, is kept.
   */
  restoreTombstone(key: Uint8Array, main: number, sub: number): void {
    const id = this.find(key);
    if (id !== 0) {
      if (this.#entries.version(id) !== 0) this.tombstone(key, main, sub);
      return;
    }
    const added = this.#insert(key, main, sub, main, 1);
    this.#tree.find(key);
    this.#tree.setLiveAtPath(false);
    this.#entries.set(added, main, sub, 0, 0);
  }

  /**
   * Appends the next key of a checkpoint to an initially empty index. Keys must ascend; `shared` is
   * the length of the prefix shared with the previous key. Returns the row for `appendRecord`.
   * Lookups by key work only after `endAppend`.
   */
  appendKey(key: Uint8Array, shared: number): number {
    const entries = this.#entries;
    const last = entries.endId - 1;
    const ref =
      last === 0 ? this.#arena.add(key) : this.#arena.addBeside(key, entries.keyRef(last), shared);
    return entries.add(ref);
  }

  /** Adds a record of the key appended last, oldest first; `version` 0 for a tombstone. */
  appendRecord(id: number, main: number, sub: number, create: number, version: number): void {
    if (this.#entries.main(id) !== 0) this.#pushCurrent(id, main);
    this.#entries.set(id, main, sub, create, version);
  }

  /** Makes the appended keys searchable. Lookups are slower until `hashAppended` reaches them. */
  endAppend(): void {
    const count = this.#entries.endId - 1;
    this.#tree.fill(count);
    this.#hash.leaveOut(count);
    this.#lastUnhashed = count;
  }

  /** True while `hashAppended` has work. */
  get hasUnhashed(): boolean {
    return this.#lastUnhashed > 0;
  }

  /** Adds up to `rows` of the appended keys to the hash table; the index may have changed since. */
  hashAppended(rows: number): void {
    for (let left = rows; left > 0 && this.#lastUnhashed > 0; left--) {
      const id = this.#lastUnhashed--;
      if (this.isUsed(id)) this.#hash.adopt(this.keyView(id), id);
    }
  }

  /** Records the deletion of a key that exists. Returns the row. */
  tombstone(key: Uint8Array, main: number, sub: number): number {
    const id = this.#tree.find(key);
    assert(id !== 0 && this.#entries.version(id) !== 0, 'only a live key is deleted');
    this.#pushCurrent(id, main);
    this.#tree.setLiveAtPath(false);
    this.#entries.set(id, main, sub, 0, 0);
    return id;
  }

  /** Keys of [key, end) that exist at the current revision; `end` undefined means no bound. */
  countLive(key: Uint8Array, end: Uint8Array | undefined): number {
    const below = this.#tree.rank(key);
    const upTo = end === undefined ? this.#tree.liveCount : this.#tree.rank(end);
    return upTo > below ? upTo - below : 0;
  }

  /**
   * Starts a walk over the rows of [key, end) in key order; false when there is none. See
   * KeyTree.walk.
   */
  walk(key: Uint8Array, end: Uint8Array | undefined): boolean {
    return this.#tree.walk(key, end);
  }

  walkNext(): boolean {
    return this.#tree.next();
  }

  /**
   * Starts the walk at the first live key >= `key`. The caller has checked with `countLive` that
   * one exists.
   */
  walkLive(key: Uint8Array): void {
    this.#tree.walkLive(key);
  }

  /** The next key that exists now; there must be one. */
  walkNextLive(): void {
    this.#tree.nextLive();
  }

  /** The row the walk is at. */
  walkId(): number {
    return this.#tree.currentId();
  }

  /**
   * True if a compaction at `revision` retains record {main, sub}: it is the row's newest up to
   * that revision and not a tombstone. `tombstoneAt` also retains a tombstone exactly at
   * `revision`, as compaction does and HashKV does not. etcd: key_index.go compact and keep.
   */
  isKept(id: number, main: number, sub: number, revision: number, tombstoneAt: boolean): boolean {
    if (!this.#newestAt(id, revision)) return false;
    if (this.main !== main || this.sub !== sub) return false;
    return this.version !== 0 || (tombstoneAt && main === revision);
  }

  /**
   * True if the row retains a record up to `revision`, which is loaded into the fields; see isKept.
   */
  keepsAny(id: number, revision: number, tombstoneAt: boolean): boolean {
    if (!this.#newestAt(id, revision)) return false;
    return this.version !== 0 || (tombstoneAt && this.main === revision);
  }

  /** Compacts a row at `revision`, and removes it if no record remains. */
  compactRow(id: number, revision: number): void {
    const main = this.#entries.main(id);
    const head = this.#entries.history(id);
    if (main > revision) {
      if (head === 0 || !this.#history.find(head, revision)) return;
      const gone = this.#history.foundVersion === 0 && this.#history.foundMain < revision;
      this.#entries.setHistory(id, this.#history.truncate(head, revision, gone));
      return;
    }
    if (head !== 0) {
      this.#history.free(head);
      this.#entries.setHistory(id, 0);
    }
    if (this.#entries.version(id) === 0 && main < revision) this.#remove(id);
  }

  /**
   * Lists the records of a row with main >= `from`, oldest first: main, sub, create and version (0
   * for a tombstone) of each. False when it stopped at `limit` of them.
   */
  recordsFrom(id: number, from: number, limit: number, into: number[]): boolean {
    into.length = 0;
    const entries = this.#entries;
    const head = entries.history(id);
    if (head !== 0 && !this.#history.recordsFrom(head, from, limit, into)) return false;
    if (into.length === 4 * limit) return false;
    const main = entries.main(id);
    if (main >= from) into.push(main, entries.sub(id), entries.create(id), entries.version(id));
    return true;
  }

  /** True when the newest record of the row is {main, sub} or came after it. */
  isKnown(id: number, main: number, sub: number): boolean {
    const last = this.#entries.main(id);
    return last > main || (last === main && this.#entries.sub(id) >= sub);
  }

  /** Checks the structure; for tests. */
  verify(): void {
    this.#tree.verify();
    for (let id = 1; id < this.#entries.endId; id++) {
      if (this.isUsed(id)) assert(this.find(this.keyView(id)) === id, 'a key is found');
    }
  }

  /** The newest record with main <= revision, a tombstone included, into the fields. */
  #newestAt(id: number, revision: number): boolean {
    const main = this.#entries.main(id);
    if (main <= revision) {
      this.main = main;
      this.sub = this.#entries.sub(id);
      this.create = this.#entries.create(id);
      this.version = this.#entries.version(id);
      return true;
    }
    const history = this.#history;
    if (!history.find(this.#entries.history(id), revision)) return false;
    this.main = history.foundMain;
    this.sub = history.foundSub;
    this.create = history.foundCreate;
    this.version = history.foundVersion;
    return true;
  }

  /** Inserts the key of the preceding unsuccessful `find`. */
  #insert(key: Uint8Array, main: number, sub: number, create: number, version: number): number {
    const tree = this.#tree;
    tree.findNear(key);
    const ref =
      tree.size === 0 ? this.#arena.add(key) : this.#arena.addBeside(key, tree.neighbour(), 0);
    const id = this.#entries.add(ref);
    tree.insertAtPath(id);
    this.#entries.set(id, main, sub, create, version);
    this.#hash.addLast(id);
    this.create = create;
    this.version = version;
    return id;
  }

  /** Makes a put the current state of a row. */
  #replace(
    id: number,
    key: Uint8Array,
    main: number,
    sub: number,
    create: number,
    version: number,
  ): void {
    const wasLive = this.#entries.version(id) !== 0;
    this.#pushCurrent(id, main);
    this.#entries.set(id, main, sub, create, version);
    if (!wasLive) {
      this.#tree.find(key);
      this.#tree.setLiveAtPath(true);
    }
    this.create = create;
    this.version = version;
  }

  #pushCurrent(id: number, main: number): void {
    const entries = this.#entries;
    const previous = entries.main(id);
    if (previous > main) broken(`revision ${main} after ${previous}`);
    const head = this.#history.push(
      entries.history(id),
      previous,
      entries.sub(id),
      entries.create(id),
      entries.version(id),
    );
    entries.setHistory(id, head);
  }

  #remove(id: number): void {
    const ref = this.#entries.keyRef(id);
    const key = this.#arena.view(ref);
    const found = this.#tree.find(key);
    assert(found === id, 'a row is in the tree under its key');
    this.#tree.removeAtPath();
    this.#hash.remove(key, id);
    this.#entries.remove(id);
    this.#arena.free(ref);
  }
}
