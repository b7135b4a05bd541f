// Delivers events to watchers. Synced watchers receive a transaction's events when it ends; the
// others catch up from the backend in steps (watch-catch-up.ts). A watcher with a full stream is
// set aside and catches up later, so it never blocks the others. etcd:
// server/storage/mvcc/watchable_store.go; its "victims", which keep undelivered events in memory,
// are not needed here: the backend still has them. For a range with many watchers, events wait
// until the batch of entries ends (held-events.ts).

import { isFullScan, type RevisionRecord } from '../../../lib/base/backend.ts';
import { readFailureOf } from '../../../lib/base/errors.ts';
import { FairShare } from '../../../lib/base/fair-share.ts';
import { STORE_READ_BYTES } from '../../../lib/base/limits.ts';
import { KeyValueReader, storedKey } from '../key-value.ts';
import {
  LARGE_VALUE_BYTES,
  LONG_WATCHED_BYTES_MAX,
  RESUMPTION_RECORDS,
  WATCH_STEP_RECORDS,
} from '../limits.ts';
import type { TxnChanges } from '../write-txn.ts';
import { EventBatch, eventsFrom, type WatchSource } from './event-batch.ts';
import { HeldEvents, needsPrevious } from './held-events.ts';
import type { PrepareEvents } from './long-revision.ts';
import { type CatchUpHost, WatchCatchUp } from './watch-catch-up.ts';
import { WatchLag } from './watch-lag.ts';
import { type StreamHost, WatchStream } from './watch-stream.ts';
import type { WatchEvent, WatchSink } from './watch-types.ts';
import { watchedKeyOf } from './watched-key.ts';
import { FLAG_VARIANTS, type Watcher, type WatcherOwner } from './watcher.ts';
import { type RangePlace, WatcherGroup } from './watcher-group.ts';

/**
 * A range with at least this many watchers gets one response per batch of entries. Others get one
 * per revision, as in etcd.
 */
export const HELD_WATCHERS_MIN = 32;

/**
 * Events are delivered immediately if changes times watched ranges is at most this. A matching pair
 * costs 0.1 us.
 */
export const NOTIFIED_PAIRS_MAX = 200_000;

export interface WatchOptions {
  /** A number that clients cannot guess (default: 0). No result depends on it. */
  readonly watchSeed?: number;
  /** Memory of all watchers together (default: no limit). */
  readonly watchBytesMax?: number;
}

export class WatchHub implements StreamHost, CatchUpHost {
  /** Called when `step` has new work. */
  onWork: (() => void) | undefined = undefined;
  /** Encodes events incrementally when there are too many to encode at once. */
  prepare: PrepareEvents | undefined = undefined;
  /** Events that would make a response this large start another fragment. */
  fragmentBytes: number = Number.POSITIVE_INFINITY;
  /** Watchers live on V8's heap, and exhausting it kills the process. etcd has no such limit. */
  readonly memory: FairShare;
  /** Long keys also cost time: every change is compared with them. */
  readonly longKeys: FairShare = new FairShare(LONG_WATCHED_BYTES_MAX);
  /** The watchers so far that began further back than one step reads. */
  longReplayCount = 0;
  readonly lag: WatchLag;
  readonly #source: WatchSource;
  readonly #synced: WatcherGroup;
  readonly #batch: EventBatch;
  readonly #catchUp: WatchCatchUp;
  readonly #streams: Set<WatchStream> = new Set();
  #round = 0;
  /** Places that watch keys of the large transaction in progress. */
  readonly #collected: Set<RangePlace> = new Set();
  #isCollecting = false;
  #mayHold = false;
  #held: HeldEvents | undefined = undefined;
  // Reused by every transaction.
  readonly #matched: RangePlace[] = [];
  readonly #touched: RangePlace[] = [];
  readonly #variants: (WatchEvent[] | undefined)[] = new Array(FLAG_VARIANTS).fill(undefined);

  constructor(source: WatchSource, options: WatchOptions) {
    const { watchSeed = 0, watchBytesMax = Number.POSITIVE_INFINITY } = options;
    this.memory = new FairShare(watchBytesMax);
    this.#synced = new WatcherGroup(watchSeed);
    this.lag = new WatchLag(watchSeed);
    this.#source = source;
    this.#batch = new EventBatch(source);
    this.#catchUp = new WatchCatchUp(source, this, watchSeed);
  }

  get revision(): number {
    return this.#source.revision;
  }

  get compactRevision(): number {
    return this.#source.compactRevision;
  }

  mayHaveChanged({ key, end }: Watcher, revision: number): boolean {
    if (!this.#source.isReady) return true;
    try {
      const records = this.#source.backend.scanRevisions(revision, 0, revision, RESUMPTION_RECORDS);
      const reader = new KeyValueReader();
      const isWatched = ({ value }: RevisionRecord): boolean => {
        const changed = watchedKeyOf(storedKey(value, reader));
        return end === ''
          ? changed === key
          : changed >= key && (end === undefined || changed < end);
      };
      return isFullScan(records, RESUMPTION_RECORDS) || records.some(isWatched);
    } catch (error) {
      return readFailureOf(error) !== undefined;
    }
  }

  get hasHeldEvents(): boolean {
    return this.#held !== undefined;
  }

  /** True when `step` has something to do. */
  get hasWork(): boolean {
    return this.#catchUp.hasWork;
  }

  get slowCount(): number {
    return this.#source.stats.slowWatchers;
  }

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

  /** One step of catching up; true when there is more to do. */
  step(): boolean {
    return this.#source.isReady && this.#catchUp.step();
  }

  /** The stream that the last step has read records for, unless it was already taken. */
  takeLeader(): WatcherOwner | undefined {
    const { leader } = this.#catchUp;
    this.#catchUp.leader = undefined;
    return leader;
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
    if (this.#held?.isFull === true) this.deliverHeld();
  }

  /**
   * Runs `write`, coalescing its transactions into one response for ranges with many watchers. All
   * events are sent before this returns. `write` must not restore the store or step a long
   * transaction.
   */
  together<T>(write: () => T): T {
    this.#mayHold = true;
    const result = write();
    this.#mayHold = false;
    this.deliverHeld();
    return result;
  }

  /**
   * Accepts part of a transaction that is too large to deliver at once. Watchers of its keys catch
   * up from the backend after it ends.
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
   * Called after the store is rebuilt. Synced watchers have seen everything up to the old
   * `revision` and resume after it. etcd does not record this, so it cancels a watcher of idle keys
   * as compacted even after a progress notification (watchable_store.go Restore).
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
    if (watcher.minRevision > this.#source.revision && this.#source.isReady) {
      this.becomeSynced(watcher);
      return;
    }
    if (this.#source.revision - watcher.minRevision >= WATCH_STEP_RECORDS) this.longReplayCount++;
    this.#source.stats.slowWatchers++;
    this.#catchUp.add(watcher);
    this.onWork?.();
  }

  stop(watcher: Watcher): void {
    this.#source.stats.watchers--;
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
    // The transaction may already have changed keys that it watches.
    if (this.#isCollecting) this.#collected.add(watcher.place as RangePlace);
  }

  /** Makes a synced watcher catch up from `revision`. */
  #fallBehind(watcher: Watcher, revision: number): void {
    this.#synced.remove(watcher);
    watcher.minRevision = revision;
    this.#source.stats.slowWatchers++;
    this.#catchUp.add(watcher);
  }

  /**
   * Whether immediate delivery would take too long, or need too much memory for previous values.
   */
  #isTooLarge(changes: TxnChanges): boolean {
    if (changes.count * this.#synced.rangeCount > NOTIFIED_PAIRS_MAX) return true;
    if (changes.count * LARGE_VALUE_BYTES <= 2 * this.#source.loadedBytesMax) return false;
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

  /** Moves the watchers of the changed keys out of the synced group, so no place matches twice. */
  #leaveToCatchUp(changes: TxnChanges): void {
    const { main } = changes;
    this.deliverHeld(main - 1);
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

  /** Adds change `i` to the places that it matched. */
  #sortChange(changes: TxnChanges, i: number): void {
    let item = -1;
    for (const place of this.#matched) {
      // Events must not overtake held events, even if the place now has fewer watchers.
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

  /** Sends the events that `together` has held so far. */
  deliverHeld(main: number = this.#source.revision): void {
    const held = this.#held;
    if (held === undefined) return;
    for (const [place, { items }] of held.places) this.#deliver(place, held.batch, items, main);
    this.#held = undefined;
  }

  /** Gives the watchers of a place all their events up to revision `main`. */
  #deliver(place: RangePlace, batch: EventBatch, items: readonly number[], main: number): void {
    const { stats } = this.#source;
    const variants = this.#variants.fill(undefined);
    // Iterate backwards, because a blocked watcher is removed from the place. A sink that closes
    // its stream may remove several, which moves already served watchers into their positions.
    for (let i = place.size - 1; i >= 0; i--) {
      const watcher = place.at(i);
      if (watcher === undefined || watcher.minRevision > main) continue;
      const all = variants[watcher.flags] ?? batch.list(items, watcher.flags);
      variants[watcher.flags] = all;
      const events = eventsFrom(all, watcher.minRevision);
      if (events.length > 0) {
        if (watcher.owner.isFull(events)) {
          this.lag.noteLagging(watcher);
          if (!watcher.owner.takesBurst) {
            this.#setAside(watcher, (events[0] as WatchEvent).modRevision);
            continue;
          }
        }
        stats.events += events.length;
        stats.pendingEvents += events.length;
        watcher.minRevision = main + 1;
        watcher.owner.sendEvents(watcher, main, events);
      }
      watcher.minRevision = main + 1;
    }
  }

  /** Blocks a watcher whose sink is full. It resumes from `main` when the sink drains. */
  #setAside(watcher: Watcher, main: number): void {
    this.#synced.remove(watcher);
    watcher.minRevision = main;
    this.#source.stats.slowWatchers++;
    this.#catchUp.addBlocked(watcher);
  }
}
