// Sends a message that is produced step by step, at the pace of its client. All feeds of a server
// share one short slice of each turn. What a step produces goes into the stream's queue, so a slow
// client holds about one step, and that is counted in the response budget.
//
//   queued --step--> the stream is full --onDrain--> queued
//     |  +--no budget: until the next tick--> queued
//     +--the last byte, an error, or the stream is gone--> closed

import type { Clock } from '../../../lib/base/clock.ts';
import { readFailureOf } from '../../../lib/base/errors.ts';
import { FairQueue } from '../../../lib/base/fair-queue.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import type { ConnectionBudget, ResponseBudget } from '../../../lib/base/response-budget.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import type { ServerStream } from '../../http2/types.ts';
import { FEED_SLICE_MS, FEED_STEP_BYTES } from './limits.ts';
import type { StreamedMessage } from './types.ts';

/** Why a message ends before its last byte. A client takes none of it then. */
export type FeedFailure = 'lost' | 'wrongSize';

export interface FeedTarget {
  readonly stream: ServerStream;
  readonly budget: ConnectionBudget;
  readonly owner: Owner;
  /** Not called after `close`. */
  onEnd(failure: FeedFailure | undefined): void;
}

export class MessageFeed {
  readonly owner: Owner;
  readonly #feeds: MessageFeeds;
  readonly #target: FeedTarget;
  readonly #heldBytes: number;
  #message: StreamedMessage | undefined;
  #leftBytes: number;
  #isQueued = false;

  /** The message's prefix was sent. It begins with `resume`. */
  constructor(
    feeds: MessageFeeds,
    target: FeedTarget,
    message: StreamedMessage,
    sizeBytes: number,
  ) {
    this.owner = target.owner;
    this.#feeds = feeds;
    this.#target = target;
    this.#message = message;
    this.#leftBytes = sizeBytes;
    this.#heldBytes = message.heldBytes;
    target.budget.holdOrder(this.#heldBytes);
  }

  get mayStep(): boolean {
    return this.#message === undefined || this.#target.budget.mayFeed;
  }

  /** The stream takes more. */
  resume(): void {
    if (this.#isQueued || this.#message === undefined) return;
    this.#isQueued = true;
    this.#feeds.push(this);
  }

  close(): void {
    if (this.#message === undefined) return;
    this.#message.close();
    this.#message = undefined;
    this.#target.budget.holdOrder(-this.#heldBytes);
  }

  /** For MessageFeeds. */
  step(clock: Clock, endMs: number): void {
    this.#isQueued = false;
    const message = this.#message;
    if (message === undefined) return;
    const parts: Uint8Array[] = [];
    const state = message.pin?.isLost ? 'lost' : this.#produce(message, parts, clock, endMs);
    if (state === 'lost' || state === 'wrongSize') {
      this.#end(state);
      return;
    }
    const wantsMore = this.#target.stream.sendParts(parts, state === 'done');
    if (state === 'done') this.#end(undefined);
    else if (wantsMore) this.resume();
  }

  /** The last bytes are sent only when it is known that no more follow. */
  #produce(
    { pieces, pin }: StreamedMessage,
    parts: Uint8Array[],
    clock: Clock,
    endMs: number,
  ): FeedFailure | 'more' | 'done' {
    const untilBytes = this.#leftBytes - FEED_STEP_BYTES;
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
    this.#target.onEnd(failure);
  }
}

/** The feeds that could go on. Users take turns. */
export class MessageFeeds {
  readonly #clock: Clock;
  readonly #budget: ResponseBudget;
  readonly #queue: FairQueue<MessageFeed> = new FairQueue();
  #blocked: MessageFeed[] = [];
  #isScheduled = false;

  constructor(clock: Clock, budget: ResponseBudget) {
    this.#clock = clock;
    this.#budget = budget;
  }

  push(feed: MessageFeed): void {
    this.#queue.push(feed.owner, feed);
    this.#schedule();
  }

  /** Queues the feeds that lacked budget and have it now. */
  retry(): void {
    if (this.#blocked.length === 0) return;
    const blocked = this.#blocked;
    this.#blocked = [];
    for (const feed of blocked) {
      if (feed.mayStep) this.push(feed);
      else this.#blocked.push(feed);
    }
    this.#budget.blockedFeeds = this.#blocked.length;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#queue.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => this.#slice());
  }

  #slice(): void {
    const endMs = this.#clock.monotonicMs() + FEED_SLICE_MS;
    for (let left = this.#queue.size; left > 0; left--) {
      const feed = this.#queue.shift() as MessageFeed;
      if (feed.mayStep) feed.step(this.#clock, endMs);
      else this.#budget.blockedFeeds = this.#blocked.push(feed);
      if (this.#clock.monotonicMs() >= endMs) break;
    }
    this.#isScheduled = false;
    this.#schedule();
  }
}
