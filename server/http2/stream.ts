// The state of one stream and its interface to its owner. Sender and the connection hold the logic.
// Shared state is in plain fields because a stream is allocated for every request.
//
//   open --peer's END_STREAM--> half closed (remote) --our END_STREAM--> closed
//     |                                 |
//     +-- our END_STREAM: RST_STREAM(NO_ERROR) follows at once, nothing more is wanted --> closed
//     +-- RST_STREAM either way, end of the connection --> closed
//
// Half closed (local) does not exist here: a server that has answered has no use for the rest of
// the request.

import { broken } from '../../lib/base/assert.ts';
import { ReceiveWindow } from './flow-control.ts';
import type { SendQueue } from './send-queue.ts';
import type { HeaderField, ServerStream, StreamEvents } from './types.ts';
import type { WaitingLink } from './waiting-list.ts';

/** The side of the connection that streams send through. */
export interface StreamSender {
  sendHeaders(stream: Stream, fields: readonly HeaderField[], endStream: boolean): void;
  sendData(stream: Stream, bytes: Uint8Array, endStream: boolean): boolean;
  sendPrefixed(stream: Stream, prefix: Uint8Array, bytes: Uint8Array, endStream: boolean): boolean;
  sendParts(stream: Stream, parts: readonly Uint8Array[]): boolean;
  sendTrailers(stream: Stream, fields: readonly HeaderField[]): void;
  sendUnary(
    stream: Stream,
    headers: readonly HeaderField[],
    prefix: Uint8Array,
    bytes: Uint8Array,
    trailers: readonly HeaderField[],
  ): void;
}

/** The part of the connection that tracks received data and open streams. */
export interface StreamKeeper {
  consumed(stream: Stream, sizeBytes: number): void;
  beginMessage(stream: Stream, sizeBytes: number): boolean;
  endMessage(stream: Stream): void;
  growWindow(stream: Stream, sizeBytes: number): void;
  reset(stream: Stream, errorCode: number): void;
}

export interface StreamOptions {
  readonly receiveWindowBytes: number;
  /** Bytes of body announced, or NO_CONTENT_LENGTH. */
  readonly contentLength: number;
}

/** The states of a response, in order. An `ending` response ends once its queue is empty. */
export const Body = { unsent: 0, open: 1, ending: 2, ended: 3 } as const;
type BodyState = (typeof Body)[keyof typeof Body];

export class Stream implements ServerStream {
  readonly id: number;
  closed = false;

  /** Undefined until `onRequest` returns. */
  events: StreamEvents | undefined = undefined;
  /** The error code when the stream ended before `events` were known, else -1. */
  abortedEarly = -1;

  // Receiving.
  remoteEnded: boolean;
  readonly receiveWindow: ReceiveWindow;
  /** Consumed bytes do not open its window. */
  isFrozen = false;
  /** What its unfinished message counts for on the connection. */
  unfinishedBytes = 0;
  /** Bytes handed to the owner and not given back yet. */
  unconsumedBytes = 0;
  /** Announced bytes of body still to come, negative when none were announced. */
  remainingBytes: number;

  // Sending.
  #body: BodyState = Body.unsent;
  /**
   * Bytes granted minus bytes sent. The window is this plus the connection's initial window, so
   * changing the latter touches no stream.
   */
  sendCredit = 0;
  /** The unsent body. Undefined until flow control first holds bytes back. */
  queue: SendQueue | undefined = undefined;
  /** Links of the Sender's lists: streams that can send, and those that wait for their window. */
  previousWaiting: WaitingLink | undefined = undefined;
  nextWaiting: WaitingLink | undefined = undefined;
  /** The Sender's round in which this stream began to wait for its window. */
  blockedRound = -1;

  readonly #sender: StreamSender;
  readonly #keeper: StreamKeeper;

  constructor(
    id: number,
    sender: StreamSender,
    keeper: StreamKeeper,
    remoteEnded: boolean,
    options: StreamOptions,
  ) {
    this.id = id;
    this.remoteEnded = remoteEnded;
    this.receiveWindow = new ReceiveWindow(options.receiveWindowBytes);
    this.remainingBytes = options.contentLength;
    this.#sender = sender;
    this.#keeper = keeper;
  }

  get body(): BodyState {
    return this.#body;
  }

  get queuedBytes(): number {
    return this.queue === undefined ? 0 : this.queue.sizeBytes;
  }

  /** Moves the response to a later state. The first must be `open`, for the headers. */
  advance(body: BodyState): void {
    if (body <= this.#body || (body === Body.open) !== (this.#body === Body.unsent)) {
      broken(`stream ${this.id}: its response cannot go from state ${this.#body} to ${body}`);
    }
    this.#body = body;
  }

  consumed(sizeBytes: number): void {
    this.#keeper.consumed(this, sizeBytes);
  }

  beginMessage(sizeBytes: number): boolean {
    return this.#keeper.beginMessage(this, sizeBytes);
  }

  endMessage(): void {
    this.#keeper.endMessage(this);
  }

  growWindow(sizeBytes: number): void {
    this.isFrozen = false;
    this.#keeper.growWindow(this, sizeBytes);
  }

  sendHeaders(fields: readonly HeaderField[], endStream: boolean): void {
    this.#sender.sendHeaders(this, fields, endStream);
  }

  sendData(bytes: Uint8Array, endStream: boolean): boolean {
    return this.#sender.sendData(this, bytes, endStream);
  }

  sendPrefixed(prefix: Uint8Array, bytes: Uint8Array, endStream: boolean): boolean {
    return this.#sender.sendPrefixed(this, prefix, bytes, endStream);
  }

  sendParts(parts: readonly Uint8Array[]): boolean {
    return this.#sender.sendParts(this, parts);
  }

  sendTrailers(fields: readonly HeaderField[]): void {
    this.#sender.sendTrailers(this, fields);
  }

  sendUnary(
    headers: readonly HeaderField[],
    prefix: Uint8Array,
    bytes: Uint8Array,
    trailers: readonly HeaderField[],
  ): void {
    this.#sender.sendUnary(this, headers, prefix, bytes, trailers);
  }

  reset(errorCode: number): void {
    this.#keeper.reset(this, errorCode);
  }
}
