// One read of the index: the keys of a range that exist at a revision, up to a limit. Large ranges
// are read in slices, between which the store may change. The cursor therefore keeps its revision
// and position, and consults the history for changed keys.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type { KeyIndex } from './key-index.ts';
import type { RevisionColumns } from './revision-columns.ts';

/** Options of a select. The object may be reused. */
export interface SelectOptions {
  /** The revision to read; 0 or less for the current one. */
  revision: number;
  /** Maximum rows; 0 for all. */
  limit: number;
  /** True to fill only `total`. */
  countOnly: boolean;
  /** True to fill `total`; at an old revision that visits the whole range. */
  withTotal: boolean;
  /** The read was accepted earlier, so it may use a compacted revision that is pinned. */
  isResumed?: boolean;
}

/** The store interface that a cursor reads from. */
export interface SelectSource {
  readonly index: KeyIndex;
  readonly compactRevision: number;
  isKept(revision: number): boolean;
  /**
   * The revision that reads see: the current one, or that of the open transaction once it changed
   * something.
   */
  readonly visibleRevision: number;
  /**
   * The revision the index is at: beyond the visible one while a transaction that writes is paused.
   */
  readonly headRevision: number;
}

/** Selects all changes of a transaction. */
export const ALL_CHANGES: number = Number.POSITIVE_INFINITY;

export class SelectCursor {
  readonly #source: SelectSource;
  #out: RevisionColumns;
  #key: Uint8Array = EMPTY_BYTES;
  #end: Uint8Array | undefined = undefined;
  #single = false;
  #revision = 0;
  #limit = 0;
  #countOnly = false;
  #withTotal = false;
  /** True while `total` must be counted key by key. */
  #counting = false;
  /** Keys left in the range; valid while the index is at the read revision. */
  #remaining = 0;
  /** The number of visible changes in the revision's transaction. */
  #changes = ALL_CHANGES;
  /** The read fails if the store is compacted past this revision. */
  #floor = 0;
  #done = true;

  constructor(source: SelectSource, out: RevisionColumns) {
    this.#source = source;
    this.#out = out;
  }

  /** True when all rows are found. */
  get done(): boolean {
    return this.#done;
  }

  /**
   * Starts a read into `out`. `rangeEnd` as on the wire: empty for the one key, a single zero byte
   * for no upper bound. Throws compacted or futureRev. etcd: kvstore_txn.go rangeKeys.
   */
  start(key: Uint8Array, rangeEnd: Uint8Array, options: SelectOptions, out: RevisionColumns): void {
    const visible = this.#source.visibleRevision;
    if (options.revision > visible) throw new EtcdError('futureRev');
    this.#revision = options.revision > 0 ? options.revision : visible;
    if (this.#revision < this.#source.compactRevision) {
      const isPinned = options.isResumed === true && this.#source.isKept(this.#revision);
      if (!isPinned) throw new EtcdError('compacted');
    }
    this.#out = out;
    out.reset();
    out.storeRevision = visible;
    out.readRevision = this.#revision;
    this.#key = key;
    this.#single = rangeEnd.length === 0;
    this.#end = rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd;
    this.#limit = options.limit > 0 ? options.limit : Number.POSITIVE_INFINITY;
    this.#countOnly = options.countOnly;
    this.#withTotal = options.withTotal || options.countOnly;
    this.#counting = false;
    this.#changes = ALL_CHANGES;
    this.#floor = this.#revision;
    this.#done = false;
    if (this.#single) this.#readOne();
    else if (this.#revision === this.#source.headRevision) this.#startCurrent();
    else this.#counting = this.#withTotal;
  }

  /**
   * Restricts a newly started range read to a transaction's view after its first `changes` changes,
   * when the range had `total` keys.
   */
  startWithin(changes: number, total: number): void {
    this.#changes = changes;
    if (changes !== ALL_CHANGES) this.#floor = this.#revision - 1;
    this.#out.readRevision = this.#floor;
    this.#out.total = total;
    this.#counting = false;
    this.#done = total === 0;
  }

  /**
   * Visits up to `maxKeys` keys and returns true when done. Throws compacted if the revision has
   * since been compacted.
   */
  step(maxKeys: number): boolean {
    if (this.#done) return true;
    if (!this.#source.isKept(this.#floor)) throw new EtcdError('compacted');
    const index = this.#source.index;
    const isCurrent = this.#changes === ALL_CHANGES && this.#revision === this.#source.headRevision;
    if (isCurrent) this.#walkCurrent(index, maxKeys);
    else if (index.walk(this.#key, this.#end)) this.#walkHistory(index, maxKeys);
    else this.#done = true;
    return this.#done;
  }

  /** Empties the columns, so that a long read needs little memory. The rows count for the limit. */
  dropRows(): void {
    this.#limit -= this.#out.count;
    this.#out.count = 0;
  }

  #readOne(): void {
    const index = this.#source.index;
    const id = index.find(this.#key);
    this.#done = true;
    if (id === 0 || !index.at(id, this.#revision)) return;
    this.#out.total = 1;
    if (this.#countOnly) return;
    this.#out.push(id, index.main, index.sub, index.create, index.version);
  }

  /**
   * The tree's counts give the total at the head revision. Older revisions are counted key by key.
   */
  #startCurrent(): void {
    const live = this.#source.index.countLive(this.#key, this.#end);
    this.#remaining = live;
    if (this.#withTotal) this.#out.total = live;
    if (this.#countOnly || live === 0) this.#done = true;
  }

  #walkCurrent(index: KeyIndex, maxKeys: number): void {
    const out = this.#out;
    const revision = this.#revision;
    const count = Math.min(maxKeys, this.#remaining, this.#limit - out.count);
    index.walkLive(this.#key);
    for (let left = count; left > 0; left--) {
      if (left < count) index.walkNextLive();
      const id = index.walkId();
      index.at(id, revision);
      out.push(id, index.main, index.sub, index.create, index.version);
    }
    this.#remaining -= count;
    this.#done = this.#remaining === 0 || out.count >= this.#limit;
    if (this.#done) return;
    index.walkNextLive();
    this.#pauseAt(index);
  }

  #walkHistory(index: KeyIndex, maxKeys: number): void {
    const out = this.#out;
    const revision = this.#revision;
    const changes = this.#changes;
    let budget = maxKeys;
    do {
      if (budget === 0) {
        this.#pauseAt(index);
        return;
      }
      budget--;
      const id = index.walkId();
      const isThere =
        changes === ALL_CHANGES ? index.at(id, revision) : index.atChange(id, revision, changes);
      if (!isThere) continue;
      if (this.#counting) out.total++;
      if (this.#countOnly || out.count >= this.#limit) continue;
      out.push(id, index.main, index.sub, index.create, index.version);
      if (out.count >= this.#limit && !this.#counting) break;
    } while (index.walkNext());
    this.#done = true;
  }

  /** Remembers the key the walk is at: the next slice begins with it. */
  #pauseAt(index: KeyIndex): void {
    this.#key = index.keyCopy(index.walkId());
  }
}
