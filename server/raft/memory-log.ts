// Holds the entries since the last compaction in memory, without tracking commitment, durability or
// members. Raft appends and truncates; the node compacts and reads.
//
// Example: base (index 4, term 2) and entries 5..7
//
//   index   ..4     5     6     7
//   term      2     2     3     3        firstIndex 5, lastIndex 7, term(4) is still known, term(3) is not
//            base   \__ entries __/
//
// Invariant: entries[i].index === baseIndex + 1 + i, and terms never go down.

import { at, broken } from '../../lib/base/assert.ts';
import { SLAB_PIECE_BYTES_MAX } from '../../lib/base/limits.ts';
import { Slab } from '../../lib/base/slab.ts';
import { InvalidRaftStateError } from './errors.ts';
import type { Entry } from './types.ts';

/** The term of an index this log does not hold: compacted away, or not there yet. */
export const UNKNOWN_TERM = -1;

/** The entry just before the first one held: (0, 0) for a log that was never compacted. */
export interface LogBase {
  readonly index: number;
  readonly term: number;
}

export class MemoryLog {
  #baseIndex: number;
  #baseTerm: number;
  #entries: Entry[];
  #dataBytes: number;
  readonly #slab: Slab = new Slab();

  /** `entries` come from disk, so gaps and decreasing terms are errors, not assertion failures. */
  constructor(base: LogBase, entries: readonly Entry[]) {
    let term = base.term;
    let dataBytes = 0;
    for (let i = 0; i < entries.length; i++) {
      const entry = at(entries, i);
      if (entry.index !== base.index + 1 + i || entry.term < term) {
        throw new InvalidRaftStateError(
          `raft: entry (index ${entry.index}, term ${entry.term}) cannot follow (index ${base.index + i}, term ${term})`,
        );
      }
      term = entry.term;
      dataBytes += entry.data.length;
    }
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#entries = entries.slice();
    this.#dataBytes = dataBytes;
  }

  /** Total data size of all entries. */
  get dataBytes(): number {
    return this.#dataBytes;
  }

  get firstIndex(): number {
    return this.#baseIndex + 1;
  }

  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }

  get lastTerm(): number {
    const last = this.#entries[this.#entries.length - 1];
    return last === undefined ? this.#baseTerm : last.term;
  }

  /** The term at `index`, or UNKNOWN_TERM. */
  term(index: number): number {
    const position = index - this.#baseIndex - 1;
    if (position < 0) return position === -1 ? this.#baseTerm : UNKNOWN_TERM;
    const entry = this.#entries[position];
    return entry === undefined ? UNKNOWN_TERM : entry.term;
  }

  /** The entry at `index`, which must be held. */
  entry(index: number): Entry {
    return at(this.#entries, index - this.#baseIndex - 1);
  }

  /** Entries in [from, to); the whole range must be held. */
  slice(from: number, to: number): Entry[] {
    const start = from - this.#baseIndex - 1;
    const end = to - this.#baseIndex - 1;
    if (start < 0 || start > end || end > this.#entries.length) {
      broken(`log holds [${this.firstIndex}, ${this.lastIndex}], asked for [${from}, ${to})`);
    }
    return this.#entries.slice(start, end);
  }

  /**
   * Appends an entry. Small data is copied, because it arrives as a view of a buffer that also
   * holds messages and responses, which the log would retain without counting them.
   */
  push({ type, term, index, data }: Entry): void {
    const kept = data.length > SLAB_PIECE_BYTES_MAX ? data : this.#slab.copy(data);
    this.#entries.push({ type, term, index, data: kept });
    this.#dataBytes += data.length;
  }

  /** Deletes the entries from `index` on. */
  truncateFrom(index: number): void {
    const length = index - this.#baseIndex - 1;
    if (length < 0 || length > this.#entries.length) {
      broken(`cannot cut [${this.firstIndex}, ${this.lastIndex}] at ${index}`);
    }
    this.#forgetBytes(length, this.#entries.length);
    this.#entries.length = length;
  }

  /**
   * Deletes the entries up to and including `index`, but keeps its term. A no-op if already
   * compacted.
   */
  compact(index: number): void {
    if (index <= this.#baseIndex) return;
    const term = this.term(index);
    if (term === UNKNOWN_TERM) broken(`cannot compact [.., ${this.lastIndex}] to ${index}`);
    const count = index - this.#baseIndex;
    this.#forgetBytes(0, count);
    this.#entries = this.#entries.slice(count);
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  /** Replaces the whole log by a snapshot's last index. */
  reset(base: LogBase): void {
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#entries = [];
    this.#dataBytes = 0;
  }

  /** Subtracts the size of the entries at positions [from, to). */
  #forgetBytes(from: number, to: number): void {
    for (let i = from; i < to; i++) this.#dataBytes -= at(this.#entries, i).data.length;
  }
}
