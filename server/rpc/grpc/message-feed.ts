// Sends a large message step by step, at the pace of its client. All feeds of a server share one
// short slice of each turn. A step's output goes into the stream's queue, so a slow client
// holds about one step.
//
//   queued --step--> the stream is full --onDrain--> queued
//     |  +--no room in the pool of responses: until its turn--> queued
//     +--the last byte, an error, or the stream is gone--> closed

import type { ClientMemory } from '../../../lib/base/client-memory.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { readFailureOf } from '../../../lib/base/errors.ts';
import { FairQueue } from '../../../lib/base/fair-queue.ts';
import {
  MEDIUM_RESPONSE_BYTES,
  RESERVE_FACTOR,
  STEP_BYTES,
  STORE_READ_BYTES,
} from '../../../lib/base/limits.ts';
import { type Client, Hold, type Holder } from '../../../lib/base/memory-pool.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import type { CallStream } from './host.ts';
import type { StreamedMessage } from './types.ts';

/** The time that all streamed responses get in one turn. A small request waits for it. */
const FEED_SLICE_MS = 0.5;

/**
 * The largest in-memory message that is sent in one step. It is charged in full anyway, so more
 * steps would only cost time.
 */
const ONE_STEP_BYTES_MAX = 4 * 1024 * 1024;

/** Why a message ends before its last byte. The client then discards all of it. */
export type FeedFailure = 'lost' | 'wrongSize' | 'stalled';

export interface FeedTarget {
  readonly stream: CallStream;
  readonly client: Client;
  /** Not called after `close`. */
  onEnd(failure: FeedFailure | undefined): void;
}

export class MessageFeed implements Holder {
  readonly target: FeedTarget;
  readonly #feeds: MessageFeeds;
  /** The memory for the next step, or for the whole message if that is already in memory. */
  readonly #room: Hold;
  readonly #sortOrder: Hold;
  readonly #sizeBytes: number;
  #message: StreamedMessage | undefined;
  #leftBytes: number;
  /** The bytes that the client had not read at the last `takeMovedBytes`. */
  #unreadBytes: number;
  #isQueued = false;

  /** The caller has sent the message's prefix, and starts the feed with `resume`. */
  constructor(
    feeds: MessageFeeds,
    target: FeedTarget,
    message: StreamedMessage,
    sizeBytes: number,
  ) {
    this.target = target;
    this.#feeds = feeds;
    this.#message = message;
    this.#sizeBytes = sizeBytes;
    this.#leftBytes = sizeBytes;
    this.#unreadBytes = sizeBytes;
    this.#room = new Hold(feeds.memory.responses, target.client);
    this.#sortOrder = new Hold(feeds.memory.reads, target.client, this);
    if (message.pin === undefined) this.#room.resize(sizeBytes);
    this.#sortOrder.resize(message.heldBytes);
  }

  /** Schedules the next step. Call it when the stream can accept more bytes. */
  resume(): void {
    if (this.#isQueued || this.#message === undefined) return;
    this.#isQueued = true;
    this.#feeds.push(this);
  }

  close(): void {
    this.#message?.close();
    this.#message = undefined;
    this.#room.resize(0);
    this.#sortOrder.resize(0);
  }

  /** Produces and sends one step. Only MessageFeeds calls it. */
  step(clock: Clock, endMs: number): void {
    const message = this.#message;
    if (message === undefined) return;
    if (message.pin !== undefined && !this.#hasRoom()) return;
    this.#isQueued = false;
    const parts: Uint8Array[] = [];
    const leftBytes = this.#leftBytes;
    const state = message.pin?.isLost ? 'lost' : this.#produce(message, parts, clock, endMs);
    if (state === 'lost' || state === 'wrongSize') {
      this.#end(state);
      return;
    }
    // The stream's queue counts the parts from here on.
    const partsBytes = leftBytes - this.#leftBytes;
    this.#room.resize(message.pin === undefined ? this.#sizeBytes - partsBytes : 0);
    const wantsMore = this.target.stream.sendParts(parts);
    if (state === 'done') this.#end(undefined);
    else if (wantsMore) this.resume();
  }

  takeMovedBytes(): number {
    const before = this.#unreadBytes;
    this.#unreadBytes = this.#leftBytes + this.target.stream.queuedBytes;
    return this.#isQueued ? Number.POSITIVE_INFINITY : before - this.#unreadBytes;
  }

  onEvict(): void {
    this.#end('stalled');
  }

  /**
   * Reserves memory for a step and for the store read that may overshoot it. A grant from the
   * pool's reserve is smaller, so it is requested again if other feeds have used up the reserve.
   */
  #hasRoom(): boolean {
    const room = this.#room;
    const { heldBytes, limitBytes } = room.pool;
    const roomBytes = Math.min(this.#leftBytes, STEP_BYTES + STORE_READ_BYTES);
    const isUsedUp = heldBytes - room.sizeBytes >= RESERVE_FACTOR * limitBytes;
    if (isUsedUp && room.sizeBytes < roomBytes) room.resize(0);
    return room.sizeBytes > 0 || room.take(roomBytes, this.#onRoom, STEP_BYTES);
  }

  readonly #onRoom = (): void => this.#feeds.push(this);

  #stepBytes(isInMemory: boolean): number {
    if (isInMemory) return this.#sizeBytes <= ONE_STEP_BYTES_MAX ? this.#sizeBytes : STEP_BYTES;
    // The last batch overshoots the step, and must still fit the smaller grant from the reserve.
    return this.#room.sizeBytes === STEP_BYTES ? MEDIUM_RESPONSE_BYTES : STEP_BYTES;
  }

  /** The last bytes are sent only when it is known that no more follow. */
  #produce(
    { pieces, pin }: StreamedMessage,
    parts: Uint8Array[],
    clock: Clock,
    endMs: number,
  ): 'lost' | 'wrongSize' | 'more' | 'done' {
    const untilBytes = this.#leftBytes - this.#stepBytes(pin === undefined);
    try {
      for (let piece = pieces.next().value; piece !== undefined; piece = pieces.next().value) {
        this.#leftBytes -= piece.length;
        if (pin !== undefined) pin.sentBytes += piece.length;
        if (this.#leftBytes < 0) return 'wrongSize';
        if (piece.length > 0) parts.push(piece);
        else if (this.#leftBytes === 0) continue;
        else if (this.#leftBytes <= untilBytes || clock.monotonicMs() >= endMs) return 'more';
      }
    } catch (error) {
      readFailureOf(error);
      return 'lost';
    }
    return this.#leftBytes === 0 ? 'done' : 'wrongSize';
  }

  #end(failure: FeedFailure | undefined): void {
    // Sending may have ended the call.
    if (this.#message === undefined) return;
    this.close();
    this.target.onEnd(failure);
  }
}

/** Schedules the feeds that are ready for a step. Users take turns. */
export class MessageFeeds {
  readonly memory: ClientMemory;
  readonly #clock: Clock;
  readonly #queue: FairQueue<MessageFeed> = new FairQueue();
  #isScheduled = false;

  constructor(clock: Clock, memory: ClientMemory) {
    this.#clock = clock;
    this.memory = memory;
  }

  push(feed: MessageFeed): void {
    this.#queue.push(feed.target.client.owner, feed);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#queue.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => this.#slice());
  }

  #slice(): void {
    const endMs = this.#clock.monotonicMs() + FEED_SLICE_MS;
    for (let left = this.#queue.size; left > 0; left--) {
      this.#queue.shift()?.step(this.#clock, endMs);
      if (this.#clock.monotonicMs() >= endMs) break;
    }
    this.#isScheduled = false;
    this.#schedule();
  }
}
