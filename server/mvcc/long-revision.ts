// Collects the events of a revision that spans several catch-up slices. They must be sent in one
// response, so each slice appends to the final lists and the last slice costs no more than the
// others.

import type { EventBatch } from './event-batch.ts';
import type { WatchEvent } from './watch-types.ts';
import type { Watcher } from './watcher.ts';
import type { RangePlace } from './watcher-group.ts';

/** Called whenever a list of events that will be sent later has grown. */
export type PrepareEvents = (events: readonly WatchEvent[]) => void;

export class LongRevision {
  readonly main: number;
  /** The watchers that wait for it, by place. */
  readonly members: Map<RangePlace, Watcher[]>;
  /** The events so far, by place and by the flags of its watchers. */
  readonly lists: Map<RangePlace, Map<number, WatchEvent[]>> = new Map();
  /** Where the next slice begins. */
  nextSub = 0;
  readonly #listBytes: Map<WatchEvent[], number> = new Map();
  /** An upper bound on the size of the lists, which share events. */
  #sizeBytes = 0;

  constructor(main: number, members: Map<RangePlace, Watcher[]>) {
    this.members = members;
    this.main = main;
    for (const [place, watchers] of members) {
      this.lists.set(place, new Map(watchers.map(({ flags }) => [flags, []])));
    }
  }

  /** Moves the events of one slice out of the batch and the places. */
  take(batch: EventBatch, prepare: PrepareEvents | undefined): void {
    const added = new Set<WatchEvent>();
    for (const [place, variants] of this.lists) {
      for (const [flags, events] of variants) {
        let listBytes = this.#listBytes.get(events) ?? 0;
        for (const event of batch.list(place.items, flags)) {
          events.push(event);
          added.add(event);
          listBytes += sizeOf(event);
        }
        this.#listBytes.set(events, listBytes);
        prepare?.(events);
      }
      place.items = [];
    }
    for (const event of added) this.#sizeBytes += sizeOf(event);
    batch.clear();
  }

  /**
   * Drops the largest lists until the rest fit. Returns the watchers whose list alone is too large;
   * the other affected watchers are served later.
   */
  shed(bytesMax: number): Watcher[] {
    if (this.#sizeBytes <= bytesMax) return [];
    const lists = [...this.lists].flatMap(([place, variants]) =>
      [...variants].map(([flags, events]) => ({
        place,
        flags,
        events,
        sizeBytes: this.#listBytes.get(events) ?? 0,
      })),
    );
    const refused: Watcher[] = [];
    this.#sizeBytes = 0;
    for (const { place, flags, events, sizeBytes } of lists.sort(
      (a, b) => a.sizeBytes - b.sizeBytes,
    )) {
      if (this.#sizeBytes + sizeBytes <= bytesMax) {
        this.#sizeBytes += sizeBytes;
        continue;
      }
      this.#listBytes.delete(events);
      const dropped = this.#drop(place, flags);
      if (sizeBytes > bytesMax) refused.push(...dropped);
    }
    return refused.filter(({ minRevision }) => minRevision <= this.main);
  }

  #drop(place: RangePlace, flags: number): Watcher[] {
    const watchers = this.members.get(place) ?? [];
    const others = watchers.filter((watcher) => watcher.flags !== flags);
    this.lists.get(place)?.delete(flags);
    this.members.set(place, others);
    if (others.length === 0) {
      this.lists.delete(place);
      this.members.delete(place);
    }
    return watchers.filter((watcher) => watcher.flags === flags);
  }
}

function sizeOf({ kv, prevKv }: WatchEvent): number {
  return kv.length + (prevKv?.length ?? 0);
}
