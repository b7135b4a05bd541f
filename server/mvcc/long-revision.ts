// Owns the events of a revision that has more records than a catch-up slice reads. They go into one
// response all the same, so each slice appends its part to the lists that will be sent, and the
// last slice has no more to do than any other.

import type { EventBatch } from './event-batch.ts';
import type { WatchEvent } from './watch-types.ts';
import type { Watcher } from './watcher.ts';
import type { RangePlace } from './watcher-group.ts';

/** Called whenever a list of events that will be sent later has grown. */
export type PrepareEvents = (events: readonly WatchEvent[]) => void;

export class LongRevision {
  readonly main: number;
  /** The watchers that wait for it, by place. */
  readonly members: ReadonlyMap<RangePlace, Watcher[]>;
  /** The events so far, by place and by the flags of its watchers. */
  readonly lists: Map<RangePlace, Map<number, WatchEvent[]>> = new Map();
  /** Where the next slice begins. */
  nextSub = 0;

  constructor(main: number, members: ReadonlyMap<RangePlace, Watcher[]>) {
    this.members = members;
    this.main = main;
    for (const [place, watchers] of members) {
      this.lists.set(place, new Map(watchers.map(({ flags }) => [flags, []])));
    }
  }

  /** Moves the events of one slice out of the batch and the places. */
  take(batch: EventBatch, prepare: PrepareEvents | undefined): void {
    for (const [place, variants] of this.lists) {
      for (const [flags, events] of variants) {
        events.push(...batch.list(place.items, flags));
        prepare?.(events);
      }
      place.items = [];
    }
    batch.clear();
  }
}
