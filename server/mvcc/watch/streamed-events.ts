// The events of one large revision for one watched range. They are measured once, and each watcher
// reads them from the store again while they are sent.

import type { RevisionRecord } from '../../../lib/base/backend.ts';
import { KeyValueReader, storedKey, varintSize } from '../key-value.ts';
import { STREAMED_EVENT_BYTES, WATCH_STEP_RECORDS } from '../limits.ts';
import type { RevisionPin } from '../revision-pins.ts';
import { EventBatch, type WatchSource } from './event-batch.ts';
import type { WatchEvent } from './watch-types.ts';
import { compareWatched } from './watched-key.ts';
import type { Watcher } from './watcher.ts';

/** Records that are scanned together for streamed events; each may need a previous value. */
const STREAMED_EVENT_RECORDS = 64;

/** Consecutive events, and the bytes that they take in a response. */
export interface EventSpan {
  /** The sub revision from which to look for the first of them. */
  readonly fromSub: number;
  count: number;
  sizeBytes: number;
}

/** The revision that is read. */
export interface EventOrigin {
  readonly source: WatchSource;
  readonly main: number;
  /** `main - 1`, or `main` if the previous values were already compacted. */
  readonly pinnedRevision: number;
  readonly fragmentBytes: number;
}

const reader = new KeyValueReader();

export class StreamedEvents {
  /** The same events as `whole`, for watchers that asked for fragments. */
  readonly fragments: EventSpan[] = [];
  readonly #origin: EventOrigin;
  readonly #watched: Pick<Watcher, 'key' | 'end' | 'flags'>;
  #lastSub = 0;

  constructor(origin: EventOrigin, { key, end, flags }: Watcher) {
    this.#origin = origin;
    this.#watched = { key, end, flags };
  }

  get main(): number {
    return this.#origin.main;
  }

  /** False once a compaction may have taken previous values, and so changed the size. */
  get isKept(): boolean {
    return this.#origin.pinnedRevision >= this.#origin.source.compactRevision;
  }

  get whole(): EventSpan {
    const whole = { fromSub: this.fragments[0]?.fromSub ?? 0, count: 0, sizeBytes: 0 };
    for (const { count, sizeBytes } of this.fragments) {
      whole.count += count;
      whole.sizeBytes += sizeBytes;
    }
    return whole;
  }

  /** Measures the next event. */
  add(event: WatchEvent, sub: number): void {
    const sizeBytes = fieldBytes(sizeOfEvent(event));
    const open = this.fragments.at(-1);
    this.#lastSub = sub;
    if (open === undefined || open.sizeBytes + sizeBytes >= this.#origin.fragmentBytes) {
      this.fragments.push({ fromSub: sub, count: 1, sizeBytes });
      return;
    }
    open.count++;
    open.sizeBytes += sizeBytes;
  }

  /** Reads all events at once, unless that is more than a step of work. */
  load(): WatchEvent[] | undefined {
    const { whole } = this;
    const isShort = this.#lastSub - whole.fromSub < WATCH_STEP_RECORDS;
    if (!isShort || whole.sizeBytes > STREAMED_EVENT_BYTES) return undefined;
    return [...this.batches(whole)].flat();
  }

  pin(): RevisionPin {
    return this.#origin.source.pin(this.#origin.pinnedRevision);
  }

  /** Each batch is little work, and may be empty. */
  *batches({ fromSub, count }: EventSpan): Generator<readonly WatchEvent[], void, undefined> {
    for (const place = { sub: fromSub, left: count }; place.left > 0;) yield this.#read(place);
  }

  /** Reads the next batch and advances `place`. The generator keeps no records while it waits. */
  #read(place: { sub: number; left: number }): WatchEvent[] {
    const { source, main, pinnedRevision } = this.#origin;
    const records = source.backend.scanRevisions(main, place.sub, main, STREAMED_EVENT_RECORDS);
    if (records.length === 0) place.left = 0;
    const batch = new EventBatch(source);
    batch.pinnedRevision = pinnedRevision;
    const events: WatchEvent[] = [];
    let sizeBytes = 0;
    for (let i = 0; i < records.length && place.left > 0 && sizeBytes < STREAMED_EVENT_BYTES; i++) {
      const { sub, tombstone, value } = records[i] as RevisionRecord;
      place.sub = sub + 1;
      if (!this.#isWatched(value)) continue;
      const event = batch.eventFor(batch.add(main, tombstone, value), this.#watched.flags);
      if (event === undefined) continue;
      events.push(event);
      sizeBytes += sizeOfEvent(event);
      place.left--;
    }
    return events;
  }

  #isWatched(stored: Uint8Array): boolean {
    const { key, end } = this.#watched;
    const changed = storedKey(stored, reader);
    const order = compareWatched(key, changed);
    if (end === '') return order === 0;
    return order <= 0 && (end === undefined || compareWatched(end, changed) > 0);
  }
}

/** The size of an encoded mvccpb.Event. */
export function sizeOfEvent({ tombstone, kv, prevKv }: WatchEvent): number {
  const prevBytes = prevKv === undefined ? 0 : fieldBytes(prevKv.length);
  return (tombstone ? 2 : 0) + fieldBytes(kv.length) + prevBytes;
}

function fieldBytes(sizeBytes: number): number {
  return 1 + varintSize(sizeBytes) + sizeBytes;
}
