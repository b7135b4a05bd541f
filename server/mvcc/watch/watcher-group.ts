// Finds the watchers of a key, using a hash table for single keys and an interval tree for ranges.
// Watchers of the same range share a "place" (RangePlace), so ten thousand watchers of one prefix
// are found in one step.
// etcd: server/storage/mvcc/watcher_group.go, pkg/adt.

import { assert } from '../../../lib/base/assert.ts';
import { Prng } from '../../../lib/base/prng.ts';
import {
  collect,
  collectAll,
  findRange,
  insertRange,
  type RangeNode,
  removeRange,
} from './range-tree.ts';
import { compareWatched, hashBytes, hashWatched } from './watched-key.ts';
import type { Watcher, WatcherPlace } from './watcher.ts';

/** The items of a place that has not joined a round yet; nothing is ever added to them. */
const UNUSED: number[] = [];

/** V8 stores numbers below this without a heap allocation. */
const SMALL_INTEGERS = 2 ** 30;

/** The watchers of one single key or one range. */
export class RangePlace implements WatcherPlace {
  readonly key: string;
  /** Most places have one watcher, and an array for it would take 56 bytes. */
  #first: Watcher | undefined;
  #others: Watcher[] | undefined = undefined;
  /** The work unit that `items` belong to. */
  round = 0;
  /** Events of this round, as positions in its EventBatch. */
  items: number[] = UNUSED;
  /** The next single-key place with the same hash. */
  next: RangePlace | undefined = undefined;

  constructor(first: Watcher) {
    this.key = first.key;
    this.#first = first;
  }

  get size(): number {
    return this.#first === undefined ? 0 : 1 + (this.#others?.length ?? 0);
  }

  at(position: number): Watcher | undefined {
    return position === 0 ? this.#first : this.#others?.[position - 1];
  }

  /** A place that has become empty is not used again. */
  add(watcher: Watcher): void {
    this.#others ??= [];
    this.#others.push(watcher);
  }

  /** Removes a watcher by moving the last one into its position. */
  remove({ position }: Watcher): void {
    const last = this.#others?.pop();
    if (position === 0) this.#first = last;
    else if (last !== undefined && position < this.size)
      (this.#others as Watcher[])[position - 1] = last;
    if (last !== undefined) last.position = position;
  }

  /** Makes the place empty for a new round; true when it was not part of it yet. */
  join(round: number): boolean {
    if (this.round === round) return false;
    this.round = round;
    this.items = [];
    return true;
  }
}

/** The place of a range. */
class TreePlace extends RangePlace implements RangeNode<TreePlace> {
  readonly end: string | undefined;
  readonly priority: number;
  left: TreePlace | undefined = undefined;
  right: TreePlace | undefined = undefined;
  furthestEnd: string | undefined;

  constructor(first: Watcher, priority: number) {
    super(first);
    this.end = first.end;
    this.priority = priority;
    this.furthestEnd = first.end;
  }
}

export class WatcherGroup {
  readonly #singles: Map<number, RangePlace> = new Map();
  #root: TreePlace | undefined = undefined;
  #size = 0;
  #rangeCount = 0;
  readonly #priorities: Prng;
  readonly #hashSeed: number;

  /**
   * `seed` must be secret, or clients could choose keys that degrade the tree or table to a list.
   */
  constructor(seed: number) {
    this.#priorities = new Prng(seed);
    this.#hashSeed = this.#priorities.below(SMALL_INTEGERS);
  }

  /** Different ranges that are watched: a key may match them all. */
  get rangeCount(): number {
    return this.#rangeCount;
  }

  /** Watchers in the group. */
  get size(): number {
    return this.#size;
  }

  add(watcher: Watcher): void {
    assert(watcher.place === undefined, 'a watcher is in one group');
    const place = watcher.end === '' ? this.#addSingle(watcher) : this.#addRange(watcher);
    watcher.key = place.key;
    watcher.place = place;
    watcher.position = place.size - 1;
    this.#size++;
  }

  remove(watcher: Watcher): void {
    const place = watcher.place;
    assert(place instanceof RangePlace, 'the watcher is in a group');
    place.remove(watcher);
    watcher.place = undefined;
    this.#size--;
    if (place.size === 0) this.#removePlace(place);
  }

  /** Appends the places that watch `key`. */
  match(key: Uint8Array, into: RangePlace[]): void {
    if (this.#singles.size > 0) {
      let single = this.#singles.get(hashBytes(key, this.#hashSeed));
      while (single !== undefined && compareWatched(single.key, key) !== 0) single = single.next;
      if (single !== undefined) into.push(single);
    }
    if (this.#root !== undefined) collect<TreePlace>(this.#root, key, into);
  }

  /** Calls `visit` with every watcher; it may remove the watcher it is given. */
  forEach(visit: (watcher: Watcher) => void): void {
    const places: RangePlace[] = [];
    for (const first of this.#singles.values()) {
      for (let place: RangePlace | undefined = first; place !== undefined; place = place.next) {
        places.push(place);
      }
    }
    collectAll<TreePlace>(this.#root, places);
    for (const place of places) {
      for (let i = place.size - 1; i >= 0; i--) {
        const watcher = place.at(i);
        if (watcher !== undefined) visit(watcher);
      }
    }
  }

  #addSingle(watcher: Watcher): RangePlace {
    const hash = hashWatched(watcher.key, this.#hashSeed);
    const first = this.#singles.get(hash);
    for (let known = first; known !== undefined; known = known.next) {
      if (known.key !== watcher.key) continue;
      known.add(watcher);
      return known;
    }
    const place = new RangePlace(watcher);
    place.next = first;
    this.#singles.set(hash, place);
    return place;
  }

  #addRange(watcher: Watcher): RangePlace {
    const known = findRange(this.#root, watcher.key, watcher.end);
    if (known !== undefined) {
      watcher.end = known.end;
      known.add(watcher);
      return known;
    }
    const place = new TreePlace(watcher, this.#priorities.below(SMALL_INTEGERS));
    this.#rangeCount++;
    this.#root = insertRange(this.#root, place);
    return place;
  }

  #removePlace(place: RangePlace): void {
    if (place instanceof TreePlace) {
      this.#root = removeRange(this.#root, place);
      this.#rangeCount--;
      return;
    }
    const hash = hashWatched(place.key, this.#hashSeed);
    const first = this.#singles.get(hash);
    if (first === place) {
      if (place.next === undefined) this.#singles.delete(hash);
      else this.#singles.set(hash, place.next);
      return;
    }
    let before = first;
    while (before !== undefined && before.next !== place) before = before.next;
    assert(before !== undefined, 'a single-key place is in its chain');
    before.next = place.next;
  }
}
