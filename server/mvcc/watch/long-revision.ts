// Collects the events of a revision that spans several catch-up steps. They must be sent in one
// response, so each step appends to the final lists and the last step costs no more than the
// others. A list that outgrows its memory is only measured from then on, and is streamed.

import { at } from '../../../lib/base/assert.ts';
import type { RevisionPin } from '../revision-pins.ts';
import type { EventBatch, WatchSource } from './event-batch.ts';
import { StreamedEvents, sizeOfEvent } from './streamed-events.ts';
import type { WatchEvent } from './watch-types.ts';
import type { Watcher } from './watcher.ts';
import type { RangePlace } from './watcher-group.ts';

/**
 * The events of a revision are streamed from this many times `streamedBytesMin` on. Until then they
 * are encoded once for all their watchers.
 */
const SHARED_EVENTS_FACTOR = 4;

/** The heap that an event takes beside its bytes. */
const EVENT_HEAP_BYTES = 200;

/** Called whenever a list of events that will be sent later has grown. */
export type PrepareEvents = (events: readonly WatchEvent[]) => void;

/** The events for the watchers of one place that have the same flags. */
export interface EventList {
  /** Undefined once they are streamed. */
  events: WatchEvent[] | undefined;
  heldBytes: number;
  readonly streamed: StreamedEvents;
}

export class LongRevision {
  readonly main: number;
  /** Keeps the revision and its previous values until they are sent. */
  readonly pin: RevisionPin;
  /** The watchers that wait for it, by place. */
  readonly members: Map<RangePlace, Watcher[]>;
  /** The events so far, by place and by the flags of its watchers. */
  readonly lists: Map<RangePlace, Map<number, EventList>> = new Map();
  /** Where the next step begins. */
  nextSub = 0;
  readonly #heldBytesMax: number;

  constructor(
    source: WatchSource,
    main: number,
    members: Map<RangePlace, Watcher[]>,
    fragmentBytes: number,
  ) {
    this.members = members;
    this.main = main;
    this.pin = source.pin(Math.max(main - 1, source.compactRevision));
    this.#heldBytesMax = SHARED_EVENTS_FACTOR * source.streamedBytesMin;
    const origin = { source, main, pinnedRevision: this.pin.revision, fragmentBytes };
    for (const [place, watchers] of members) {
      const lists = new Map<number, EventList>();
      for (const watcher of watchers) {
        if (lists.has(watcher.flags)) continue;
        const streamed = new StreamedEvents(origin, watcher);
        lists.set(watcher.flags, { events: [], heldBytes: 0, streamed });
      }
      this.lists.set(place, lists);
    }
  }

  /** Moves the events of one step out of the batch and the places. `subs` has one per item. */
  take(batch: EventBatch, subs: readonly number[], prepare: PrepareEvents | undefined): void {
    for (const [place, lists] of this.lists) {
      for (const [flags, list] of lists) {
        for (const item of place.items) {
          const event = batch.eventFor(item, flags);
          if (event === undefined) continue;
          list.streamed.add(event, at(subs, item));
          list.events?.push(event);
          list.heldBytes += sizeOfEvent(event) + EVENT_HEAP_BYTES;
        }
      }
      place.items = [];
    }
    batch.clear();
    for (const { events } of this.#shed()) if (events !== undefined) prepare?.(events);
  }

  /** Streams the largest lists until the rest fit. Returns those that were in memory. */
  #shed(): EventList[] {
    const held = [...this.lists.values()]
      .flatMap((lists) => [...lists.values()])
      .filter(({ events }) => events !== undefined);
    let heldBytes = 0;
    for (const list of held.sort((a, b) => a.heldBytes - b.heldBytes)) {
      heldBytes += list.heldBytes;
      if (heldBytes > this.#heldBytesMax) list.events = undefined;
    }
    return held;
  }
}
