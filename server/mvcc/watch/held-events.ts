// Holds events until the end of a batch of applied entries. A response costs far more than an
// event, so the watchers of a popular range get one response per batch instead of one per revision.
// The cost per event thus falls as load rises.

import type { TxnChanges } from '../write-txn.ts';
import { EventBatch, type WatchSource } from './event-batch.ts';
import { WITH_PREV_KV } from './watcher.ts';
import type { RangePlace } from './watcher-group.ts';

/** Held events are sent early at this size, which is far below any client's limit. */
export const HELD_EVENTS_BYTES_MAX: number = 32 << 10;

/** The events of one place, as positions in the batch. */
interface Held {
  readonly items: number[];
  readonly needsPrevious: boolean;
}

export class HeldEvents {
  readonly batch: EventBatch;
  readonly places: Map<RangePlace, Held> = new Map();
  #sizeBytes = 0;
  /** The change added last, and its position: all places that it matches share it. */
  #lastValue: Uint8Array | undefined = undefined;
  #lastItem = 0;

  constructor(source: WatchSource) {
    this.batch = new EventBatch(source);
  }

  get isFull(): boolean {
    return this.#sizeBytes >= HELD_EVENTS_BYTES_MAX;
  }

  /** Holds change `i` for the watchers of a place. */
  add(place: RangePlace, changes: TxnChanges, i: number): void {
    const held =
      this.places.get(place) ??
      this.places.getOrInsert(place, { items: [], needsPrevious: needsPrevious(place) });
    const value = changes.valueOf(i);
    if (value !== this.#lastValue) {
      this.#lastValue = value;
      this.#lastItem = this.batch.add(changes.main, changes.isTombstone(i), value);
    }
    const item = this.#lastItem;
    held.items.push(item);
    // Build the event now, because a compaction later in the batch could remove the previous value.
    const { kv, prevKv } = this.batch.event(item, held.needsPrevious);
    this.#sizeBytes += kv.length + (prevKv?.length ?? 0);
  }
}

export function needsPrevious(place: RangePlace): boolean {
  for (let i = 0; i < place.size; i++) {
    if (((place.at(i)?.flags ?? 0) & WITH_PREV_KV) !== 0) return true;
  }
  return false;
}
