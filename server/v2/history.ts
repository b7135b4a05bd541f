// Retains recent events so that watchers can resume. Bounded by count and by bytes. etcd:
// server/etcdserver/api/v2store/event_history.go.

import { changeIndex, type V2Event } from './event.ts';

/** Same as etcd. Clients expect that older events may be unavailable. */
export const HISTORY_EVENTS_MAX = 1000;

/** Values of past events stay in memory; a thousand big ones would take a gigabyte. */
const HISTORY_BYTES_MAX = 16 * 1024 * 1024;

export class EventHistory {
  /** Indexes are consecutive. Events before `#first` have been evicted. */
  #events: V2Event[] = [];
  #first = 0;
  #sizeBytes = 0;
  /** Index of the first event after a clear. */
  #nextIndex = 1;

  /** The oldest index still available. */
  get startIndex(): number {
    const oldest = this.#events[this.#first];
    return oldest === undefined ? this.#nextIndex : changeIndex(oldest);
  }

  add(event: V2Event): void {
    this.#events.push(event);
    this.#sizeBytes += sizeOf(event);
    while (this.#isTooLong()) {
      this.#sizeBytes -= sizeOf(this.#events[this.#first] as V2Event);
      this.#first++;
    }
    // Trim the array rarely, to keep the amortized cost per event constant.
    if (this.#first < HISTORY_EVENTS_MAX) return;
    this.#events = this.#events.slice(this.#first);
    this.#first = 0;
  }

  /** Events from `index` on, the oldest first. */
  *since(index: number): Generator<V2Event> {
    const from = this.#first + Math.max(0, index - this.startIndex);
    for (let i = from; i < this.#events.length; i++) yield this.#events[i] as V2Event;
  }

  /** Forgets everything; the next event will have `nextIndex`. */
  clear(nextIndex: number): void {
    this.#events = [];
    this.#first = 0;
    this.#sizeBytes = 0;
    this.#nextIndex = nextIndex;
  }

  #isTooLong(): boolean {
    const count = this.#events.length - this.#first;
    return count > HISTORY_EVENTS_MAX || (this.#sizeBytes > HISTORY_BYTES_MAX && count > 1);
  }
}

function sizeOf({ node, previous }: V2Event): number {
  const valueBytes = (node.record.value?.length ?? 0) + (previous?.record.value?.length ?? 0);
  return node.name.length + valueBytes;
}
