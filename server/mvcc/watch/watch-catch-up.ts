// Brings unsynced watchers up to date in steps. Each step reads records once for the watchers at
// nearby revisions, which catch-up-order.ts chooses. The first of them are its members, and get
// their events. Any others ride along: they advance if no record concerns them. etcd:
// watchable_store.go syncWatchers reads from the oldest of 512 watchers to the end in one go.

import { assert, must } from '../../../lib/base/assert.ts';
import type { RevisionRecord } from '../../../lib/base/backend.ts';
import { isFullScan } from '../../../lib/base/backend.ts';
import { STORE_READ_BYTES } from '../../../lib/base/limits.ts';
import { KeyValueReader, storedKey } from '../key-value.ts';
import { STREAMED_EVENT_BYTES, WATCH_STEP_RECORDS, WATCH_STEP_WATCHERS } from '../limits.ts';
import { CatchUpOrder } from './catch-up-order.ts';
import { EventBatch, eventsFrom, type WatchSource, wantsPrevious } from './event-batch.ts';
import { LongRevision, type PrepareEvents } from './long-revision.ts';
import { StreamedEvents } from './streamed-events.ts';
import type { WatchLag } from './watch-lag.ts';
import type { WatchEvent } from './watch-types.ts';
import { type Watcher, type WatcherOwner, WITH_PREV_KV } from './watcher.ts';
import { RangePlace, WatcherGroup } from './watcher-group.ts';

/**
 * Records that a catch-up step reads even if they are large. etcd sends a short history in one
 * response, and its tests of fragments expect that of ten values of 1 MB.
 */
const WATCH_STEP_RECORDS_MIN = 16;

/** The part of `loadedBytesMax` that those may take: one scan at the smallest memory limit. */
const WATCH_STEP_FRACTION = 1 / 6;

/** Events times watchers that one catch-up step aims at: about 5 ms of handing out responses. */
export const WATCH_STEP_DELIVERIES = 20_000;

/** The hub interface used during catch-up. */
export interface CatchUpHost {
  becomeSynced(watcher: Watcher): void;
  /** Called after each step with the events of a long revision, before they are sent together. */
  prepare: PrepareEvents | undefined;
  readonly fragmentBytes: number;
  readonly lag: WatchLag;
}

export class WatchCatchUp {
  /** The stream of the watcher for which records were last read. */
  leader: WatcherOwner | undefined = undefined;
  readonly #source: WatchSource;
  readonly #host: CatchUpHost;
  readonly #group: WatcherGroup;
  readonly #batch: EventBatch;
  readonly #reader: KeyValueReader = new KeyValueReader();
  /** Watchers whose sinks have room, in no order. */
  readonly #ready: Watcher[] = [];
  readonly #order: CatchUpOrder = new CatchUpOrder();
  #round = 0;
  /** Read step by step, while all others wait. */
  #long: LongRevision | undefined = undefined;
  /** Watchers that were blocked at the end of a long revision, which is not measured again. */
  readonly #measured: Map<Watcher, StreamedEvents> = new Map();
  readonly #matched: RangePlace[] = [];
  /** The sub revision of each record in the batch. */
  readonly #subs: number[] = [];
  /** Events times members in this step. */
  #deliveries = 0;
  /** Whether any member asks for previous values, so that no record visits them all in vain. */
  #hasPrevious = false;
  /** The places that the records of this step concern, if it has riders. */
  #concerned: Set<unknown> | undefined = undefined;

  constructor(source: WatchSource, host: CatchUpHost, seed: number) {
    this.#group = new WatcherGroup(seed);
    this.#source = source;
    this.#host = host;
    this.#batch = new EventBatch(source);
  }

  get hasWork(): boolean {
    return this.#ready.length > 0 || this.#long !== undefined;
  }

  add(watcher: Watcher): void {
    this.#group.add(watcher);
    this.makeReady(watcher);
  }

  /** Adds a watcher whose sink is full. */
  addBlocked(watcher: Watcher): void {
    this.#group.add(watcher);
    watcher.state = 'blocked';
    watcher.owner.block(watcher);
  }

  makeReady(watcher: Watcher): void {
    watcher.state = 'ready';
    watcher.readyPosition = this.#ready.length;
    this.#ready.push(watcher);
    if (watcher.wasSynced) this.#host.lag.countReady(1);
  }

  remove(watcher: Watcher): void {
    if (watcher.state === 'ready') this.#leaveReady(watcher);
    this.#group.remove(watcher);
    this.#measured.delete(watcher);
  }

  /** Discards the events that were read, after the store was replaced. */
  forget(): void {
    this.#measured.clear();
    this.#endLong();
  }

  #endLong(): void {
    this.#long?.pin.release();
    this.#long = undefined;
    this.#batch.pinnedRevision = undefined;
    this.#batch.clear();
  }

  /** One step; true when there is more to do. */
  step(): boolean {
    if (this.#long !== undefined) {
      this.#readLong(this.#long);
      return true;
    }
    const behind = this.#gather();
    if (behind.length > 0)
      this.#serve(this.#order.choose(behind, this.#source.revision, this.#ready.length));
    return this.hasWork;
  }

  /** Returns the candidates that need records, and handles the others. */
  #gather(): Watcher[] {
    const behind: Watcher[] = [];
    for (const watcher of this.#order.candidates(this.#ready)) {
      if (!isReady(watcher) || this.#settle(watcher)) continue;
      if (this.#measured.size > 0 && this.#sendMeasured(watcher)) break;
      behind.push(watcher);
    }
    return behind;
  }

  /** Handles a ready watcher that needs no records now. */
  #settle(watcher: Watcher): boolean {
    const { compactRevision, revision } = this.#source;
    if (watcher.minRevision < compactRevision) {
      watcher.owner.cancelCompacted(watcher, compactRevision);
      return true;
    }
    if (watcher.minRevision > revision) {
      this.#becomeSynced(watcher);
      return true;
    }
    if (!watcher.owner.isFull()) return false;
    this.#block(watcher);
    return true;
  }

  #block(watcher: Watcher): void {
    this.#leaveReady(watcher);
    watcher.state = 'blocked';
    watcher.owner.block(watcher);
  }

  /** Returns false if the watcher's next revision has yet to be read. */
  #sendMeasured(watcher: Watcher): boolean {
    const streamed = this.#measured.get(watcher);
    this.#measured.delete(watcher);
    if (streamed?.isKept !== true) return false;
    this.#sendLong(watcher, streamed, streamed.load());
    return true;
  }

  /** `events` are the same as `streamed`, if they are in memory. */
  #sendLong(watcher: Watcher, streamed: StreamedEvents, events: WatchEvent[] | undefined): void {
    const isStreamed = watcher.owner.isCrowded && streamed.whole.sizeBytes > STREAMED_EVENT_BYTES;
    this.#send(watcher, isStreamed ? streamed : (events ?? streamed), streamed.main);
    if (watcher.state === 'blocked') this.#measured.set(watcher, streamed);
  }

  #serve(members: Watcher[]): void {
    const leader = members[0] as Watcher;
    const from = leader.minRevision;
    this.leader = leader.owner;
    const riders = members.splice(WATCH_STEP_WATCHERS);
    const concerned = riders.length > 0 ? new Set() : undefined;
    const limit = this.#recordLimit(members.length);
    const { records, hasMore } = this.#read(from, limit);
    const places = this.#sort(members);
    this.#deliveries = 0;
    this.#concerned = concerned;
    const isCut = this.#collect(records, 0, places) || (hasMore && this.#extend(records, places));
    this.#concerned = undefined;
    const upTo = isCut ? this.#lastComplete(records) : this.#source.revision;
    if (records[0]?.main === upTo + 1) {
      this.#long = new LongRevision(this.#source, upTo + 1, places, this.#host.fragmentBytes);
      this.#batch.pinnedRevision = this.#long.pin.revision;
      this.#long.take(this.#batch, this.#subs, this.#host.prepare);
      this.#long.nextSub = nextSubOf(records);
      return;
    }
    for (const { items } of places.keys()) {
      while (items.length > 0 && this.#batch.mainOf(items.at(-1) as number) > upTo) items.pop();
    }
    for (const [place, watchers] of places) this.#deliver(place, watchers, upTo);
    this.#batch.clear();
    if (this.#deliveries > WATCH_STEP_DELIVERIES / 2) this.#order.noteFull(upTo + 1);
    for (const rider of riders) {
      if (isDue(rider, upTo) && concerned?.has(rider.place) === false) this.#advance(rider, upTo);
    }
  }

  /**
   * The first read assumed that each record concerns every member. Reads as many more as the step
   * has room for at the rate that was found. Returns true if further records may follow.
   */
  #extend(records: RevisionRecord[], places: ReadonlyMap<RangePlace, Watcher[]>): boolean {
    const { backend, revision } = this.#source;
    const count = records.length;
    const sizeBytes = records.reduce((sum, { value }) => sum + value.length, 0);
    const fullness = Math.max(
      count / WATCH_STEP_RECORDS,
      sizeBytes / STORE_READ_BYTES,
      this.#deliveries / WATCH_STEP_DELIVERIES,
    );
    if (fullness > 1 / 2) return true;
    const limit = Math.floor(count / fullness) - count;
    const { main, sub } = records[count - 1] as RevisionRecord;
    const next = backend.scanRevisions(main, sub + 1, revision, limit);
    records.push(...next);
    return this.#collect(records, count, places) || isFullScan(next, limit);
  }

  /** Continues reading a long revision, and sends the events at its end. */
  #readLong(long: LongRevision): void {
    const { main, members, lists } = long;
    if (long.pin.isLost) {
      this.#endLong();
      return;
    }
    this.leader = members.values().next().value?.[0]?.owner;
    const limit = this.#recordLimit(lists.size);
    const records = this.#source.backend.scanRevisions(main, long.nextSub, main, limit);
    const isCut = this.#collect(records, 0, members) || isFullScan(records, limit);
    long.take(this.#batch, this.#subs, this.#host.prepare);
    if (isCut) {
      long.nextSub = nextSubOf(records);
      return;
    }
    for (const [place, watchers] of members) {
      for (const watcher of watchers) {
        const { events, streamed } = must(lists.get(place)?.get(watcher.flags), 'a list of events');
        if (isDue(watcher, main)) this.#sendLong(watcher, streamed, events);
      }
    }
    this.#endLong();
  }

  /** One scan, and more while large values keep the step short and memory allows. */
  #read(from: number, limit: number): { records: RevisionRecord[]; hasMore: boolean } {
    const { backend, revision, loadedBytesMax } = this.#source;
    const records = backend.scanRevisions(from, 0, revision, limit);
    let hasMore = isFullScan(records, limit);
    const scansMax = Math.floor((loadedBytesMax * WATCH_STEP_FRACTION) / STORE_READ_BYTES);
    for (let i = 1; hasMore && i < scansMax && records.length < WATCH_STEP_RECORDS_MIN; i++) {
      const { main, sub } = records[records.length - 1] as RevisionRecord;
      const wanted = WATCH_STEP_RECORDS_MIN - records.length;
      const next = backend.scanRevisions(main, sub + 1, revision, wanted);
      records.push(...next);
      hasMore = isFullScan(next, wanted);
    }
    return { records, hasMore };
  }

  #recordLimit(members: number): number {
    return Math.min(WATCH_STEP_RECORDS, Math.floor(WATCH_STEP_DELIVERIES / members));
  }

  /**
   * The last complete revision in a full step. A revision's events share one response, so a
   * partial revision is deferred to the next step, or continued there if it is the only one.
   */
  #lastComplete(records: readonly RevisionRecord[]): number {
    const { main, sub } = records[records.length - 1] as RevisionRecord;
    return this.#source.backend.scanRevisions(main, sub + 1, main, 1).length > 0 ? main - 1 : main;
  }

  /** Groups the watchers by RangePlace. */
  #sort(members: Watcher[]): Map<RangePlace, Watcher[]> {
    const places = new Map<RangePlace, Watcher[]>();
    this.#round++;
    this.#hasPrevious = members.some(({ flags }) => (flags & WITH_PREV_KV) !== 0);
    for (let i = 0; i < members.length; i++) {
      const watcher = members[i] as Watcher;
      const place = watcher.place;
      if (!(place instanceof RangePlace)) continue;
      if (place.join(this.#round)) places.set(place, []);
      places.get(place)?.push(watcher);
    }
    return places;
  }

  /**
   * Adds the records from `first` on to the matching places. If previous values or deliveries fill
   * the step, truncates `records` and returns true.
   */
  #collect(
    records: RevisionRecord[],
    first: number,
    members: ReadonlyMap<RangePlace, Watcher[]>,
  ): boolean {
    if (first === 0) this.#subs.length = 0;
    for (let i = first; i < records.length; i++) {
      const { main, sub, tombstone, value } = records[i] as RevisionRecord;
      this.#group.match(storedKey(value, this.#reader), this.#matched);
      let item = -1;
      for (let place = this.#matched.pop(); place !== undefined; place = this.#matched.pop()) {
        this.#concerned?.add(place);
        const watchers = place.round === this.#round ? members.get(place) : undefined;
        if (watchers === undefined) continue;
        if (item < 0) item = this.#batch.add(main, tombstone, value);
        this.#subs[item] = sub;
        place.items.push(item);
        this.#deliveries += watchers.length;
        if (this.#hasPrevious && watchers.some(({ flags }) => wantsPrevious(flags, tombstone)))
          this.#batch.event(item, true);
      }
      const isBusy = first > 0 && this.#deliveries >= WATCH_STEP_DELIVERIES;
      if (isBusy || this.#batch.previousBytes >= STORE_READ_BYTES) {
        records.length = i + 1;
        return true;
      }
    }
    return false;
  }

  #deliver(place: RangePlace, watchers: readonly Watcher[], upTo: number): void {
    const variants = new Map<number, WatchEvent[]>();
    for (let i = 0; i < watchers.length; i++) {
      const watcher = watchers[i] as Watcher;
      if (isDue(watcher, upTo))
        this.#send(watcher, this.#eventsFor(watcher, place, variants), upTo);
    }
  }

  /** Gives a watcher all its events up to a revision, or blocks it. */
  #send(watcher: Watcher, events: WatchEvent[] | StreamedEvents, upTo: number): void {
    const { owner } = watcher;
    const { stats, revision } = this.#source;
    const isStreamed = events instanceof StreamedEvents;
    const count = isStreamed ? events.whole.count : events.length;
    if (count > 0) {
      if (owner.isFull(isStreamed ? undefined : events)) {
        this.#block(watcher);
        return;
      }
      stats.events += count;
      if (isStreamed) owner.sendStreamed(watcher, revision, events);
      else {
        stats.pendingEvents += count;
        owner.sendEvents(watcher, revision, events);
      }
    }
    this.#advance(watcher, upTo);
    if (upTo === revision && isReady(watcher)) this.#becomeSynced(watcher);
  }

  #advance(watcher: Watcher, upTo: number): void {
    if (watcher.wasSynced && upTo < this.#source.revision)
      this.#host.lag.noteAdvance(watcher, upTo + 1 - watcher.minRevision);
    watcher.minRevision = upTo + 1;
  }

  /**
   * The place's events from the watcher's revision on; the whole list is shared by those that need
   * all of it.
   */
  #eventsFor(
    watcher: Watcher,
    place: RangePlace,
    variants: Map<number, WatchEvent[]>,
  ): WatchEvent[] {
    let events = variants.get(watcher.flags);
    if (events === undefined) {
      events = this.#batch.list(place.items, watcher.flags);
      variants.set(watcher.flags, events);
    }
    return eventsFrom(events, watcher.minRevision);
  }

  #becomeSynced(watcher: Watcher): void {
    this.#leaveReady(watcher);
    this.#group.remove(watcher);
    this.#source.stats.slowWatchers--;
    this.#host.becomeSynced(watcher);
  }

  #leaveReady(watcher: Watcher): void {
    assert(this.#ready[watcher.readyPosition] === watcher, 'a ready watcher is not in its place');
    if (watcher.wasSynced) this.#host.lag.countReady(-1);
    const last = this.#ready.pop();
    if (last === undefined || last === watcher) return;
    this.#ready[watcher.readyPosition] = last;
    last.readyPosition = watcher.readyPosition;
  }
}

function nextSubOf(records: readonly RevisionRecord[]): number {
  return (records[records.length - 1] as RevisionRecord).sub + 1;
}

/** A sink that closed its stream meanwhile has taken its watchers out. */
function isDue(watcher: Watcher, upTo: number): boolean {
  return isReady(watcher) && watcher.minRevision <= upTo;
}

/** Rechecked after sending, which may have canceled the watcher. */
function isReady(watcher: Watcher): boolean {
  return watcher.state === 'ready';
}
