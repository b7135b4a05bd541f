// Tells how the watchers that were current cope with the writes, and which keys the lagging ones
// watch, so that writes of those keys can be paced (server/node/propose/write-pacer.ts). A watcher
// that began in the past counts once it has caught up.

import { Prng } from '../../../lib/base/prng.ts';
import { findRange, insertRange, overlaps, type RangeNode } from './range-tree.ts';
import type { Watcher } from './watcher.ts';

type WatchedRange = Pick<Watcher, 'key' | 'end'>;

interface LaggingRange extends RangeNode<LaggingRange> {}

export interface LagReport {
  /** The revisions by which watchers that are still behind have advanced, on average. */
  readonly advance: number;
  /** Events have waited for the member to write them to a socket. */
  readonly isPostponed: boolean;
}

export class WatchLag {
  #isPressed = false;
  #isPostponed = false;
  /** Watchers that fell behind and wait for a catch-up step, and their peak in this period. */
  #readyCount = 0;
  #readyCountMax = 0;
  /** Revisions by which they have advanced in total, without reaching the store's. */
  #advance = 0;
  /**
   * The ranges that have lagged since the last call of `age`, and before it. The group of watchers
   * that catch up would not do: it has replays and stopped clients, and lacks full streams.
   */
  #recent: LaggingRange | undefined = undefined;
  #earlier: LaggingRange | undefined = undefined;
  readonly #priorities: Prng;

  /** `seed` must be secret, or clients could choose ranges that degrade the tree to a list. */
  constructor(seed: number) {
    this.#priorities = new Prng(seed);
  }

  /** True if anything was noted in this period. */
  get isPressed(): boolean {
    return this.#isPressed;
  }

  get hasReady(): boolean {
    return this.#readyCount > 0;
  }

  /** True if a watcher that has lagged lately watches one of these keys. */
  concerns(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    return overlaps(this.#recent, key, rangeEnd) || overlaps(this.#earlier, key, rangeEnd);
  }

  /** Forgets the ranges that have not lagged since the last call. */
  age(): void {
    this.#earlier = this.#recent;
    this.#recent = undefined;
  }

  /** The watcher has events that its stream cannot send yet, or that it has yet to read. */
  noteLagging(watcher: WatchedRange): void {
    this.#isPressed = true;
    const { key } = watcher;
    const end = watcher.end === '' ? `${key}\0` : watcher.end;
    if (findRange(this.#recent, key, end) !== undefined) return;
    const priority = this.#priorities.below(2 ** 30);
    const range = { key, end, priority, left: undefined, right: undefined, furthestEnd: end };
    this.#recent = insertRange(this.#recent, range);
  }

  countReady(change: 1 | -1): void {
    this.#readyCount += change;
    this.#readyCountMax = Math.max(this.#readyCountMax, this.#readyCount);
  }

  noteAdvance(watcher: WatchedRange, revisions: number): void {
    this.noteLagging(watcher);
    this.#advance += revisions;
  }

  /** A client has room for its queued events, but the turn has no more time for its socket. */
  readonly notePostponed = (): void => {
    this.#isPressed = true;
    this.#isPostponed = true;
  };

  /** Reports on the period since the last call. */
  take(): LagReport {
    const advance = this.#advance / Math.max(1, this.#readyCountMax);
    const report = { advance, isPostponed: this.#isPostponed };
    this.#isPressed = false;
    this.#isPostponed = false;
    this.#advance = 0;
    this.#readyCountMax = this.#readyCount;
    return report;
  }
}
