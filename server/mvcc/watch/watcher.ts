// The state of one watcher.
//
//   create --(start revision in the past)--> ready <--> blocked          ready: waits for a catch-up step
//      |                                       |           ^             blocked: its stream's sink is full
//      +--(now or later)--> synced <-----------+           |
//                             +-----(sink is full)---------+             any --(cancel, compacted)--> gone
//   synced --(a large transaction, or a restore)--> ready
//
// Invariant: every event with a revision below `minRevision` that the watcher asks for was sent to
// its sink, and none with a higher one; therefore a watcher can leave the fast path at any time and
// catch up from the backend.

import type { StreamedEvents } from './streamed-events.ts';
import type { WatchCreateRequest, WatchEvent } from './watch-types.ts';
import { watchedKeyOf } from './watched-key.ts';

export type WatcherState = 'gone' | 'synced' | 'ready' | 'blocked';
const STATES: readonly WatcherState[] = ['gone', 'synced', 'ready', 'blocked'];

/** Bits of `Watcher.flags`; together they choose a variant of an event list. */
export const WITH_PREV_KV = 1;
export const NO_PUT = 2;
export const NO_DELETE = 4;
export const FLAG_VARIANTS = 8;

/** Further bits of a watcher's options. */
const FRAGMENT = 8;
const PROGRESS_NOTIFY = 16;
const PROGRESS_DUE = 32;
const WAS_SYNCED = 64;
/** Above them, the position of its state in STATES. */
const STATE_SHIFT = 7;

/** Watchers of one range, of one group; see watcher-group.ts. */
export interface WatcherPlace {
  readonly size: number;
}

/** A watcher's stream, as the hub sees it. */
export interface WatcherOwner {
  /** The number of synced watchers, maintained by the watchers' state setter. */
  syncedCount: number;
  readonly isCrowded: boolean;
  readonly takesBurst: boolean;
  /** True when the stream's sink takes no events now. */
  isFull(events?: readonly WatchEvent[]): boolean;
  sendEvents(watcher: Watcher, revision: number, events: readonly WatchEvent[]): void;
  /** Cancels a watcher whose next revision was compacted. */
  cancelCompacted(watcher: Watcher, compactRevision: number): void;
  sendStreamed(watcher: Watcher, revision: number, streamed: StreamedEvents): void;
  /** Makes the watcher wait until the sink has room. */
  block(watcher: Watcher): void;
  addWork(tookMs: number): void;
}

export class Watcher {
  readonly id: bigint;
  readonly owner: WatcherOwner;
  /** See watched-key.ts. A group replaces key and end by equal strings that it already has. */
  key: string;
  /** Empty for the one key; undefined for no upper bound. */
  end: string | undefined;
  /** A bit field, because each extra field costs 8 MB per million watchers. */
  #options: number;
  /**
   * The requested start revision, and later that of the last event sent. No progress is reported
   * until the store reaches it.
   */
  startRevision: number;
  /** The next revision the watcher has to see. */
  minRevision: number;
  /** Where the watcher is in its group, and at which position. */
  place: WatcherPlace | undefined = undefined;
  position = 0;
  /** Position in the list of ready watchers. */
  readyPosition = 0;

  constructor(owner: WatcherOwner, id: bigint, request: WatchCreateRequest, minRevision: number) {
    this.id = id;
    this.owner = owner;
    this.key = watchedKeyOf(request.key);
    this.end = isFromKey(request.rangeEnd) ? undefined : watchedKeyOf(request.rangeEnd);
    this.#options =
      (request.prevKv ? WITH_PREV_KV : 0) |
      (request.noPut ? NO_PUT : 0) |
      (request.noDelete ? NO_DELETE : 0) |
      (request.fragment ? FRAGMENT : 0) |
      (request.progressNotify ? PROGRESS_NOTIFY | PROGRESS_DUE : 0);
    this.startRevision = request.startRevision;
    this.minRevision = minRevision;
  }

  get state(): WatcherState {
    return STATES[this.#options >> STATE_SHIFT] as WatcherState;
  }

  set state(state: WatcherState) {
    this.owner.syncedCount += Number(state === 'synced') - Number(this.state === 'synced');
    if (state === 'synced') this.#options |= WAS_SYNCED;
    this.#options =
      (this.#options & ((1 << STATE_SHIFT) - 1)) | (STATES.indexOf(state) << STATE_SHIFT);
  }

  /** False while it replays the history that it began with, or that its stopped client missed. */
  get wasSynced(): boolean {
    return (this.#options & WAS_SYNCED) !== 0;
  }

  forgetSync(): void {
    this.#options &= ~WAS_SYNCED;
  }

  get flags(): number {
    return this.#options & (FLAG_VARIANTS - 1);
  }

  get fragment(): boolean {
    return (this.#options & FRAGMENT) !== 0;
  }

  get progressNotify(): boolean {
    return (this.#options & PROGRESS_NOTIFY) !== 0;
  }

  /** True when no event was sent since the last progress tick. */
  get progressDue(): boolean {
    return (this.#options & PROGRESS_DUE) !== 0;
  }

  set progressDue(isDue: boolean) {
    this.#options = isDue ? this.#options | PROGRESS_DUE : this.#options & ~PROGRESS_DUE;
  }
}

/** True for the range end that means "no upper bound". */
export function isFromKey(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}
