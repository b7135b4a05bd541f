// Owns handing events to watchers. A transaction's events go at its end to all watchers that have
// seen everything before it ("synced"); the others catch up from the backend in slices
// (watch-catch-up.ts). A watcher whose stream takes no more is set aside and catches up later, so
// nobody waits for it. etcd: server/storage/mvcc/watchable_store.go; its "victims", which keep
// undelivered events in memory, are not needed here: the backend still has them. For a range with
// many watchers, events wait until the batch of entries ends (held-events.ts).

import { STORE_READ_BYTES } from '../../lib/base/limits.ts';
import { EventBatch, eventsFrom, type WatchSource } from './event-batch.ts';
import { HeldEvents, needsPrevious } from './held-events.ts';
import {
  EVENT_COPIES,
  HELD_WATCHERS_MIN,
  LARGE_VALUE_BYTES,
  NOTIFIED_PAIRS_MAX,
} from './limits.ts';
import type { PrepareEvents } from './long-revision.ts';
import { WatchBudget } from './watch-budget.ts';
import { type CatchUpHost, WatchCatchUp } from './watch-catch-up.ts';
import { type StreamHost, WatchStream } from './watch-stream.ts';
import type { WatchEvent, WatchSink } from './watch-types.ts';
import { FLAG_VARIANTS, type Watcher } from './watcher.ts';
import { type RangePlace, WatcherGroup } from './watcher-group.ts';
import type { TxnChanges } from './write-txn.ts';

export interface WatchOptions {
  /** A number that clients cannot guess (default: 0). No result depends on it. */
  readonly watchSeed?: number;
  /** Memory of all watchers together (default: no limit). */
  readonly watchBytesMax?: number;
}

export class WatchHub implements StreamHost, CatchUpHost {
  /** Told when there is work for `step` after there was none. */
  onWork: (() => void) | undefined = undefined;
  /** Encodes events ahead of time, where there are too many of them for one go. */
  prepare: PrepareEvents | undefined = undefined;
  readonly budget: WatchBudget;
  readonly #source: WatchSource;
  readonly #synced: WatcherGroup;
  readonly #batch: EventBatch;
  readonly #catchUp: WatchCatchUp;
  readonly #streams: Set<WatchStream> = new Set();
  #round = 0;
  /** Places that watch keys of the big transaction under way. */
  readonly #collected: Set<RangePlace> = new Set();
  #isCollecting = false;
  #mayHold = false;
  #held: HeldEvents | undefined = undefined;
  // Used again by every transaction.
  readonly #matched: RangePlace[] = [];
  readonly #touched: RangePlace[] = [];
  readonly #variants: (WatchEvent[] | undefined)[] = new Array(FLAG_VARIANTS).fill(undefined);

  constructor(source: WatchSource, options: WatchOptions) {
    const { watchSeed = 0, watchBytesMax = Number.POSITIVE_INFINITY } = options;
    this.budget = new WatchBudget(watchBytesMax);
    this.#synced = new WatcherGroup(watchSeed);
    this.#source = source;
    this.#batch = new EventBatch(source);
    this.#catchUp = new WatchCatchUp(source, this, watchSeed);
  }

  get revision(): number {
    return this.#source.revision;
  }

  get hasHeldEvents(): boolean {
    return this.#held !== undefined;
  }

  /** True when `step` has something to do. */
  get hasWork(): boolean {
    return this.#catchUp.hasWork;
  }

  /** Watchers in step with the store. */
  get syncedCount(): number {
    return this.#synced.size;
  }

  /** A new client stream; its owner closes it. */
  open(sink: WatchSink): WatchStream {
    const stream = new WatchStream(this, sink);
    this.#streams.add(stream);
    this.#source.stats.watchStreams++;
    return stream;
  }

  /** One slice of catching up; true when there is more to do. */
  step(): boolean {
    return this.#source.isReady && this.#catchUp.step();
  }

  /** Called by the store at the end of a transaction that changed something. */
  notify(changes: TxnChanges): void {
    if (this.#synced.size === 0) return;
    if (changes.count > 1 && this.#isTooLarge(changes)) {
      this.#leaveToCatchUp(changes);
      return;
    }
    this.#round++;
    const matched = this.#matched;
    const touched = this.#touched;
    for (let i = 0; i < changes.count; i++) {
      this.#synced.match(changes.keyOf(i), matched);
      if (matched.length > 0) this.#sortChange(changes, i);
    }
    if (touched.length > 0) {
      for (const place of touched) this.#deliver(place, this.#batch, place.items, changes.main);
      touched.length = 0;
      this.#batch.clear();
    }
    if (this.#held?.isFull === true) this.#deliverHeld();
  }

  /**
   * Runs `write`, whose transactions may reach a range with many watchers in one response. All is
   * sent when this returns. `write` must not restore the store or step a long transaction.
   */
  together<T>(write: () => T): T {
    this.#mayHold = true;
    const result = write();
    this.#mayHold = false;
    this.#deliverHeld();
    return result;
  }

  /**
   * Takes a part of a transaction too big to be told in one go: whoever watches one of its keys
   * will catch up with it from the backend, once it has ended.
   */
  collect(changes: TxnChanges): void {
    this.#isCollecting = true;
    if (this.#synced.size === 0) return;
    const matched = this.#matched;
    for (let i = changes.first; i < changes.count; i++) {
      this.#synced.match(changes.keyOf(i), matched);
      for (let m = 0; m < matched.length; m++) this.#collected.add(matched[m] as RangePlace);
      matched.length = 0;
    }
  }

  /** The transaction that was collected has ended. */
  notifyCollected(main: number): void {
    this.#isCollecting = false;
    for (const place of this.#collected) {
      for (let i = place.size - 1; i >= 0; i--) {
        const watcher = place.at(i) as Watcher;
        if (watcher.minRevision <= main) this.#fallBehind(watcher, main);
      }
    }
    this.#collected.clear();
    if (this.#catchUp.hasWork) this.onWork?.();
  }

  /**
   * Called by the store when it was rebuilt; until then it was at `revision`, and the watchers in
   * step had seen everything up to there. What came after it they have missed. etcd forgets the
   * former: a watcher of quiet keys that was told of progress is canceled there as if it had been
   * behind the compaction. (watchable_store.go Restore)
   */
  afterRestore(revision: number): void {
    this.#catchUp.forget();
    this.#synced.forEach((watcher) => {
      this.#fallBehind(watcher, Math.max(watcher.minRevision, revision + 1));
    });
    if (this.#catchUp.hasWork) this.onWork?.();
  }

  start(watcher: Watcher): void {
    this.#source.stats.watchers++;
    this.budget.take(watcher);
    if (watcher.minRevision > this.#source.revision && this.#source.isReady) {
      this.becomeSynced(watcher);
      return;
    }
    this.#source.stats.slowWatchers++;
    this.#catchUp.add(watcher);
    this.onWork?.();
  }

  stop(watcher: Watcher): void {
    this.#source.stats.watchers--;
    this.budget.release(watcher);
    if (watcher.state === 'synced') {
      this.#synced.remove(watcher);
    } else {
      this.#source.stats.slowWatchers--;
      this.#catchUp.remove(watcher);
    }
    watcher.state = 'gone';
  }

  unblock(watchers: Watcher[]): void {
    for (let i = 0; i < watchers.length; i++) this.#catchUp.makeReady(watchers[i] as Watcher);
    this.onWork?.();
  }

  forget(stream: WatchStream): void {
    if (this.#streams.delete(stream)) this.#source.stats.watchStreams--;
  }

  becomeSynced(watcher: Watcher): void {
    watcher.state = 'synced';
    this.#synced.add(watcher);
    // It may watch keys that were changed before it came.
    if (this.#isCollecting) this.#collected.add(watcher.place as RangePlace);
  }

  /** A watcher in step has to catch up from `revision` on. */
  #fallBehind(watcher: Watcher, revision: number): void {
    this.#synced.remove(watcher);
    watcher.minRevision = revision;
    this.#source.stats.slowWatchers++;
    this.#catchUp.add(watcher);
  }

  /** Whether its events take too long, or their previous values too much memory, for one go. */
  #isTooLarge(changes: TxnChanges): boolean {
    if (changes.count * this.#synced.rangeCount > NOTIFIED_PAIRS_MAX) return true;
    const bytesMax = this.#source.answerBytesMax / EVENT_COPIES;
    if (changes.count * LARGE_VALUE_BYTES <= bytesMax) return false;
    const trial = new EventBatch(this.#source);
    const needs = new Map<RangePlace, boolean>();
    for (let i = 0; i < changes.count && trial.previousBytes < STORE_READ_BYTES; i++) {
      this.#synced.match(changes.keyOf(i), this.#matched);
      const places = this.#matched.splice(0);
      for (const place of places) needs.set(place, needs.get(place) ?? needsPrevious(place));
      if (!places.some((place) => needs.get(place))) continue;
      trial.event(trial.add(changes.main, changes.isTombstone(i), changes.valueOf(i)), true);
    }
    return trial.previousBytes >= STORE_READ_BYTES;
  }

  /** Whoever watches one of the keys leaves the group, so that no place is found twice. */
  #leaveToCatchUp(changes: TxnChanges): void {
    const { main } = changes;
    this.#deliverHeld(main - 1);
    for (let i = 0; i < changes.count; i++) {
      this.#synced.match(changes.keyOf(i), this.#matched);
      for (const place of this.#matched.splice(0)) {
        for (let at = place.size - 1; at >= 0; at--) {
          const watcher = place.at(at) as Watcher;
          this.#fallBehind(watcher, Math.max(watcher.minRevision, main));
        }
      }
    }
    if (this.#catchUp.hasWork) this.onWork?.();
  }

  /** Notes change `i` at the places that it matched. */
  #sortChange(changes: TxnChanges, i: number): void {
    let item = -1;
    for (const place of this.#matched) {
      // No event overtakes one that is held, even when watchers have left since.
      if ((this.#mayHold && place.size >= HELD_WATCHERS_MIN) || this.#held?.places.has(place)) {
        this.#held ??= new HeldEvents(this.#source);
        this.#held.add(place, changes, i);
        continue;
      }
      if (item < 0)
        item = this.#batch.add(changes.main, changes.isTombstone(i), changes.valueOf(i));
      if (place.join(this.#round)) this.#touched.push(place);
      place.items.push(item);
    }
    this.#matched.length = 0;
  }

  #deliverHeld(main: number = this.#source.revision): void {
    const held = this.#held;
    if (held === undefined) return;
    for (const [place, { items }] of held.places) this.#deliver(place, held.batch, items, main);
    this.#held = undefined;
  }

  /** Gives the watchers of a place all their events up to revision `main`. */
  #deliver(place: RangePlace, batch: EventBatch, items: readonly number[], main: number): void {
    const { stats } = this.#source;
    const variants = this.#variants.fill(undefined);
    // Backwards, because a watcher that cannot take the events leaves the place; a sink that closes
    // its stream may even take several away, which moves others that were served already to their
    // positions.
    for (let i = place.size - 1; i >= 0; i--) {
      const watcher = place.at(i);
      if (watcher === undefined || watcher.minRevision > main) continue;
      const all = variants[watcher.flags] ?? batch.list(items, watcher.flags);
      variants[watcher.flags] = all;
      const events = eventsFrom(all, watcher.minRevision);
      if (events.length > 0) {
        if (watcher.owner.isFull(events)) {
          this.#setAside(watcher, (events[0] as WatchEvent).modRevision);
          continue;
        }
        stats.events += events.length;
        stats.pendingEvents += events.length;
        watcher.minRevision = main + 1;
        watcher.owner.sendEvents(watcher, main, events);
      }
      watcher.minRevision = main + 1;
    }
  }

  /** The watcher's sink is full: it sees nothing from `main` on until there is room. */
  #setAside(watcher: Watcher, main: number): void {
    this.#synced.remove(watcher);
    watcher.minRevision = main;
    this.#source.stats.slowWatchers++;
    this.#catchUp.addBlocked(watcher);
  }
}
