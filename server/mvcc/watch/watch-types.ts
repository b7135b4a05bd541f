// The requests and responses exchanged between the watch hub and the rpc layer.

import type { StreamedEvents } from './streamed-events.ts';

/**
 * Asks for a new watcher. `rangeEnd` as on the wire: empty for one key, a single zero byte for no
 * upper bound.
 */
export interface WatchCreateRequest {
  /** 0n lets the stream choose. */
  readonly watchId: bigint;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  /** 0 to watch only future changes. */
  readonly startRevision: number;
  readonly prevKv: boolean;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
  readonly noPut: boolean;
  readonly noDelete: boolean;
}

/** A change to one key, shared by all its watchers. Only `encoded` may be modified. */
export class WatchEvent {
  readonly tombstone: boolean;
  readonly modRevision: number;
  /** The encoded KeyValue as sent. For a deletion it has only key and mod_revision. */
  readonly kv: Uint8Array;
  /**
   * The encoded KeyValue before the change; undefined when not asked for, not there, or compacted.
   */
  readonly prevKv: Uint8Array | undefined;
  /** The wire form of the whole event, filled by the rpc layer when it first needs it. */
  encoded: Uint8Array | undefined = undefined;

  constructor(
    tombstone: boolean,
    modRevision: number,
    kv: Uint8Array,
    prevKv: Uint8Array | undefined,
  ) {
    this.tombstone = tombstone;
    this.modRevision = modRevision;
    this.kv = kv;
    this.prevKv = prevKv;
  }
}

/** Watch id of responses that belong to no watcher. */
export const NO_WATCH_ID = -1n;

/** One WatchResponse. */
export interface WatchResponse {
  readonly watchId: bigint;
  /** The header's revision: the store's when it was sent; 0 with compactRevision, as etcd does. */
  readonly revision: number;
  /**
   * Often one array for many watchers: not to be changed. Empty in control and progress responses.
   */
  readonly events: readonly WatchEvent[];
  /** In place of `events`, if they are too large for memory. Valid in `send`, or while pinned. */
  readonly streamed?: StreamedEvents | undefined;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: number;
  readonly cancelReason: string;
  /** True when the client asked for big responses to be split. */
  readonly fragment: boolean;
}

/**
 * Receives a stream's responses in order. The hub checks `isFull` before sending events or
 * progress. Responses to requests are always sent, so the sink bounds them by limiting the requests
 * it reads. Inside `send`, a sink may close its stream but must not otherwise call the hub or a
 * stream.
 */
export interface WatchSink {
  /** True while it prefers streamed events to a copy of them all. */
  readonly isCrowded?: boolean;
  /** True while a sink that is full still takes the events of synced watchers. */
  readonly takesBurst?: boolean;
  /** True if too many responses are queued. `WatchStream.drained` signals the end of that. */
  isFull(events?: readonly WatchEvent[]): boolean;
  send(response: WatchResponse): void;
  /** Is told the time that catch-up has spent on it. */
  addWork?(tookMs: number): void;
}
