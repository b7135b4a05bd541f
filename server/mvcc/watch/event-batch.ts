// The events of one transaction or catch-up step. They are built lazily from stored records and
// shared by watchers with the same options.

import type { Backend } from '../../../lib/base/backend.ts';
import type { KeyIndex } from '../key-index.ts';
import { KeyValueReader, KeyValueWriter, storedKey } from '../key-value.ts';
import type { RevisionPin } from '../revision-pins.ts';
import { WatchEvent } from './watch-types.ts';
import { NO_DELETE, NO_PUT, WITH_PREV_KV } from './watcher.ts';

/** The store interface that the hub reads from. */
export interface WatchSource {
  readonly backend: Backend;
  readonly index: KeyIndex;
  readonly revision: number;
  readonly compactRevision: number;
  readonly isReady: boolean;
  readonly loadedBytesMax: number;
  readonly streamedBytesMin: number;
  readonly stats: WatchCounters;
  pin(revision: number): RevisionPin;
  valueAt(row: number, revision: number, isReplaced: boolean): Uint8Array | undefined;
}

/** The counters that the hub updates; see MvccStats. */
export interface WatchCounters {
  events: number;
  pendingEvents: number;
  watchStreams: number;
  watchers: number;
  slowWatchers: number;
}

export class EventBatch {
  /** Bytes of the previous values that were read for its events. */
  previousBytes = 0;
  /**
   * Replaces the store's compact revision while a pin keeps the previous values, so that each
   * reading of a revision gives the same events.
   */
  pinnedRevision: number | undefined = undefined;
  readonly #source: WatchSource;
  readonly #reader: KeyValueReader = new KeyValueReader();
  readonly #writer: KeyValueWriter = new KeyValueWriter();
  #mains: number[] = [];
  #tombstones: boolean[] = [];
  #values: Uint8Array[] = [];
  #plain: (WatchEvent | undefined)[] = [];
  #withPrev: (WatchEvent | undefined)[] = [];

  constructor(source: WatchSource) {
    this.#source = source;
  }

  clear(): void {
    if (this.#mains.length === 0) return;
    this.previousBytes = 0;
    this.#mains = [];
    this.#tombstones = [];
    this.#values = [];
    this.#plain = [];
    this.#withPrev = [];
  }

  /** Adds a stored record and returns its position. */
  add(main: number, tombstone: boolean, value: Uint8Array): number {
    this.#mains.push(main);
    this.#tombstones.push(tombstone);
    this.#values.push(value);
    this.#plain.push(undefined);
    this.#withPrev.push(undefined);
    return this.#mains.length - 1;
  }

  /** The events at `items` as a watcher with `flags` sees them. */
  list(items: readonly number[], flags: number): WatchEvent[] {
    const events: WatchEvent[] = [];
    for (let i = 0; i < items.length; i++) {
      const event = this.eventFor(items[i] as number, flags);
      if (event !== undefined) events.push(event);
    }
    return events;
  }

  /** Undefined if a watcher with `flags` filters it out. */
  eventFor(item: number, flags: number): WatchEvent | undefined {
    const filter = this.#tombstones[item] === true ? NO_DELETE : NO_PUT;
    return (flags & filter) === 0 ? this.event(item, (flags & WITH_PREV_KV) !== 0) : undefined;
  }

  mainOf(item: number): number {
    return this.#mains[item] as number;
  }

  /** The event at a position, cached after the first call. */
  event(item: number, withPrev: boolean): WatchEvent {
    const known = withPrev ? this.#withPrev[item] : this.#plain[item];
    if (known !== undefined) return known;
    const main = this.#mains[item] as number;
    const tombstone = this.#tombstones[item] === true;
    const value = this.#values[item] as Uint8Array;
    const kv = tombstone ? this.#writer.encodeDeleted(value, main) : value;
    const prevKv = withPrev ? this.#previous(main, tombstone, value) : undefined;
    this.previousBytes += prevKv?.length ?? 0;
    const event = new WatchEvent(tombstone, main, kv, prevKv);
    if (withPrev) this.#withPrev[item] = event;
    else this.#plain[item] = event;
    return event;
  }

  /** The key's KeyValue one revision earlier. etcd: v3rpc/watch.go, a range at mod_revision - 1. */
  #previous(main: number, tombstone: boolean, value: Uint8Array): Uint8Array | undefined {
    const source = this.#source;
    if (main - 1 < (this.pinnedRevision ?? source.compactRevision)) return undefined;
    if (!tombstone) {
      this.#reader.read(value);
      if (this.#reader.create === this.#reader.mod) return undefined;
    }
    const row = source.index.find(storedKey(value, this.#reader));
    return row === 0 ? undefined : source.valueAt(row, main - 1, true);
  }
}

/** The events from `revision` on. Returns the shared list itself if all of them qualify. */
export function eventsFrom(events: WatchEvent[], revision: number): WatchEvent[] {
  let first = 0;
  while (first < events.length && (events[first] as WatchEvent).modRevision < revision) first++;
  return first === 0 ? events : events.slice(first);
}

/** Whether a watcher with `flags` gets an event of this kind with its previous value. */
export function wantsPrevious(flags: number, tombstone: boolean): boolean {
  return (flags & WITH_PREV_KV) !== 0 && (flags & (tombstone ? NO_DELETE : NO_PUT)) === 0;
}
