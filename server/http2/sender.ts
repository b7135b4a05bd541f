// Sends response headers, bodies and trailers under flow control. A frame is written directly if
// the windows and output buffer allow. Otherwise the body is queued on its stream, and ready
// streams are served round-robin, one frame at a time.

import { broken, must } from '../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { Hold, type Holder, MemoryPool } from '../../lib/base/memory-pool.ts';
import { copyToSlab } from '../../lib/base/slab.ts';
import { FrameWriter } from './frame-writer.ts';
import {
  copyRange,
  DEFAULT_PAYLOAD_BYTES_MAX,
  DEFAULT_WINDOW_BYTES,
  WINDOW_BYTES_MAX,
} from './frames.ts';
import { HpackEncoder } from './hpack-encoder.ts';
import { BORROWED_BODY_BYTES_MAX, OUTPUT_HIGH_BYTES } from './limits.ts';
import { type QueueHost, SendQueue } from './send-queue.ts';
import { Body, type Stream, type StreamSender } from './stream.ts';
import type { ConnectionOptions, HeaderField } from './types.ts';
import { stopWaiting, WaitingList } from './waiting-list.ts';

/** Largest DATA payload sent even to a peer that allows more, so that streams take turns often. */
const SENT_PAYLOAD_BYTES_MAX = 65_536;

/**
 * `sendData` returns false above this: a few round trips of data, without buffering a whole
 * snapshot.
 */
export const STREAM_QUEUE_HIGH_BYTES = 262_144;

/** `onDrain` fires at or below this, early enough to keep the stream busy. */
const STREAM_QUEUE_LOW_BYTES = 65_536;

/** Frames per pump. With tiny windows, many streams cause much work for little output. */
const PUMPED_FRAMES_MAX = 1000;

/** Unsent output at which the connection is closed, for peers that send requests but never read. */
export const OUTPUT_BYTES_MAX: number = 16 << 20;

/** A body of this size always passes through its stream's queue, where its memory is counted. */
const QUEUED_BODY_BYTES_MIN = 8192;

/**
 * DATA frames that a window cuts below this size earn no budget. Otherwise granting a byte at a
 * time would pay for itself.
 */
const SERVING_FRAME_BYTES_MIN = 1024;

export interface SenderOwner {
  /** The stream's END_STREAM has been framed. */
  onLocalEnd(stream: Stream): void;
  /** The output buffer is no longer empty. */
  onOutputReady(): void;
  /** The peer has left too much output unread. */
  onOutputOverflow(reason: string): void;
  /**
   * The stream's response must be dropped. `isHoarding` means that the peer keeps requesting
   * without reading.
   */
  onExcess(stream: Stream, reason: string, isHoarding: boolean): void;
}

type Responses = NonNullable<ConnectionOptions['responses']>;

export class Sender implements StreamSender, QueueHost {
  /** For control frames. Call `wrote` afterwards. */
  readonly frames: FrameWriter = new FrameWriter();
  /** HEADERS and DATA frames framed so far. */
  responseFrameCount = 0;
  /** The same count without frames cut short by a tiny window. These earn control budget. */
  servingFrameCount = 0;
  dequeuedBytes = 0;
  readonly #owner: SenderOwner;
  readonly #encoder: HpackEncoder = new HpackEncoder();
  readonly #queuedBytesMax: number;
  readonly #responses: Responses;
  /**
   * The output buffer's memory, held from a queue's first write until the buffer is empty.
   * Undefined once closed.
   */
  #outputHold: Hold | undefined;
  #queuedBytes = 0;
  #window: number = DEFAULT_WINDOW_BYTES;
  #payloadBytesMax: number = DEFAULT_PAYLOAD_BYTES_MAX;
  #initialStreamWindow: number = DEFAULT_WINDOW_BYTES;
  /** An upper bound on the credit of any open stream. */
  #creditMax = 0;
  /** Streams that can send. */
  readonly #ready: WaitingList<Stream> = new WaitingList();
  /** Streams with something to send and no window of their own. */
  readonly #blocked: WaitingList<Stream> = new WaitingList();
  #blockedCount = 0;
  /** Counts how often all blocked streams were given another chance. */
  #blockedRound = 0;
  #isPumping = false;
  #isSignalled = false;

  constructor(owner: SenderOwner, queuedBytesMax: number, responses: Responses | undefined) {
    this.#owner = owner;
    this.#queuedBytesMax = queuedBytesMax;
    this.#responses = responses ?? {
      pool: new MemoryPool({ limitBytes: Infinity, eviction: 'never', soon: () => undefined }),
      client: { owner: undefined },
    };
    this.#outputHold = this.openHold();
  }

  /** Body bytes waiting in all queues. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /** Follows the peer's settings that concern the frames sent to it. */
  applySettings(headerTableBytes: number, payloadBytesMax: number): void {
    this.#encoder.setTableLimit(headerTableBytes);
    this.#payloadBytesMax = Math.min(payloadBytesMax, SENT_PAYLOAD_BYTES_MAX);
  }

  /** Increases the connection window. Returns false on overflow. Call `pump` afterwards. */
  raiseWindow(increment: number): boolean {
    const raised = this.#window + increment;
    if (raised > WINDOW_BYTES_MAX) return false;
    this.#window = raised;
    return true;
  }

  /** Increases a stream's window. Returns false on overflow. Call `pump` afterwards. */
  raiseStreamWindow(stream: Stream, increment: number): boolean {
    const credit = stream.sendCredit + increment;
    if (this.#initialStreamWindow + credit > WINDOW_BYTES_MAX) return false;
    stream.sendCredit = credit;
    if (credit > this.#creditMax) this.#creditMax = credit;
    this.#makeReady(stream);
    return true;
  }

  /** The number of streams waiting for their window. */
  get blockedCount(): number {
    return this.#blockedCount;
  }

  /** True when this initial window is legal whatever the open streams were granted. */
  isInitialWindowSafe(windowBytes: number): boolean {
    return windowBytes + this.#creditMax <= WINDOW_BYTES_MAX;
  }

  /** The exact check, which scans the open streams and updates the bound. */
  isInitialWindowLegal(windowBytes: number, streams: readonly Stream[]): boolean {
    let creditMax = 0;
    for (const stream of streams) creditMax = Math.max(creditMax, stream.sendCredit);
    this.#creditMax = creditMax;
    return this.isInitialWindowSafe(windowBytes);
  }

  /**
   * 6.9.2: adjusts all stream windows without visiting the streams. Call `pump` afterwards to retry
   * blocked ones.
   */
  setInitialStreamWindow(windowBytes: number): void {
    const isRaised = windowBytes > this.#initialStreamWindow;
    this.#initialStreamWindow = windowBytes;
    if (!isRaised) return;
    this.#ready.pushAll(this.#blocked);
    this.#blockedCount = 0;
    this.#blockedRound++;
  }

  sendHeaders(stream: Stream, fields: readonly HeaderField[], endStream: boolean): void {
    if (isOver(stream)) return;
    const isInterim = fields[0]?.[1] === '100';
    if (!isInterim) stream.advance(Body.open);
    this.#writeHeaders(stream, fields, endStream);
    this.wrote();
    if (endStream && !stream.closed) this.#endLocal(stream);
  }

  sendData(stream: Stream, bytes: Uint8Array, endStream: boolean): boolean {
    return this.sendPrefixed(stream, EMPTY_BYTES, bytes, endStream);
  }

  sendPrefixed(stream: Stream, prefix: Uint8Array, bytes: Uint8Array, endStream: boolean): boolean {
    if (!takesBody(stream)) return true;
    const sizeBytes = prefix.length + bytes.length;
    if (sizeBytes === 0 && !endStream) return true;
    if (this.#fitsNow(stream, sizeBytes)) {
      this.#writeData(stream, prefix, bytes, sizeBytes, endStream);
      this.wrote();
      if (endStream && !stream.closed) this.#endLocal(stream);
      return true;
    }
    if (this.#isOverQueueLimit(bytes.length)) {
      this.#owner.onExcess(stream, 'too many unread responses', true);
      return true;
    }
    if (endStream) stream.advance(Body.ending);
    this.#enqueue(stream, [copyRange(prefix, 0, prefix.length), bytes]);
    const { pool, client } = this.#responses;
    return acceptsMore(stream, pool.hasRoom(client) ? STREAM_QUEUE_HIGH_BYTES : 0);
  }

  sendParts(stream: Stream, parts: readonly Uint8Array[]): boolean {
    if (takesBody(stream)) this.#enqueue(stream, parts);
    return acceptsMore(stream, 0);
  }

  sendTrailers(stream: Stream, fields: readonly HeaderField[]): void {
    if (!takesBody(stream)) return;
    if (stream.queue !== undefined && stream.queuedBytes > 0) {
      stream.advance(Body.ending);
      stream.queue.trailers = fields;
      return;
    }
    this.#writeHeaders(stream, fields, true);
    this.wrote();
    if (!stream.closed) this.#endLocal(stream);
  }

  sendUnary(
    stream: Stream,
    headers: readonly HeaderField[],
    prefix: Uint8Array,
    bytes: Uint8Array,
    trailers: readonly HeaderField[],
  ): void {
    if (isOver(stream)) return;
    const sizeBytes = prefix.length + bytes.length;
    if (!this.#fitsNow(stream, sizeBytes)) {
      const kept = bytes.length > BORROWED_BODY_BYTES_MAX ? bytes : copyToSlab(bytes);
      this.sendHeaders(stream, headers, false);
      this.sendPrefixed(stream, prefix, kept, false);
      this.sendTrailers(stream, trailers);
      return;
    }
    stream.advance(Body.open);
    this.#writeHeaders(stream, headers, false);
    if (sizeBytes > 0) this.#writeData(stream, prefix, bytes, sizeBytes, false);
    this.#writeHeaders(stream, trailers, true);
    this.wrote();
    if (!stream.closed) this.#endLocal(stream);
  }

  /** Discards a closed stream's queue. */
  forget(stream: Stream): void {
    if (stream.queue === undefined) return;
    this.#stopWaiting(stream);
    this.#queuedBytes -= stream.queuedBytes;
    stream.queue.hold.resize(0);
    stream.queue = undefined;
  }

  windowOf(stream: Stream): number {
    return this.#initialStreamWindow + stream.sendCredit;
  }

  /** Releases the output's memory, since the rest is written or discarded within a second. */
  close(): void {
    this.#outputHold?.resize(0);
    this.#outputHold = undefined;
  }

  openHold(holder?: Holder): Hold {
    return new Hold(this.#responses.pool, this.#responses.client, holder);
  }

  onStalled(stream: Stream): void {
    this.#owner.onExcess(stream, 'the client stopped reading', false);
  }

  /** To be called after frames were written: asks for the output to be taken, once. */
  wrote(): void {
    if (!this.#isSignalled) {
      this.#isSignalled = true;
      this.#owner.onOutputReady();
    }
    if (this.frames.output.pendingBytes > OUTPUT_BYTES_MAX) {
      this.#owner.onOutputOverflow('output is not read');
    }
  }

  /** The next bytes for the socket; room made by taking them is filled from the queues. */
  take(): Uint8Array | undefined {
    const output = this.frames.output;
    const bytes = output.take();
    this.#isSignalled = false;
    if (!this.#ready.isEmpty) this.pump();
    if (output.pendingBytes > 0) this.wrote();
    if (this.#outputHold?.sizeBytes) this.#outputHold.resize(output.pendingBytes);
    return bytes;
  }

  /**
   * Frames queued body, stream by stream, while the connection's window and the output have room.
   * The rest of many tiny frames follows when these are taken.
   */
  pump(): void {
    if (this.#isPumping || this.#ready.isEmpty) return;
    this.#isPumping = true;
    const output = this.frames.output;
    for (let i = 0; i < PUMPED_FRAMES_MAX && output.pendingBytes < OUTPUT_HIGH_BYTES; i++) {
      const stream = this.#ready.first;
      if (stream === undefined || (this.#window <= 0 && stream.queuedBytes > 0)) break;
      this.#stopWaiting(stream);
      // The peer may have shrunk the window since the stream became ready.
      if (stream.queuedBytes > 0 && this.windowOf(stream) <= 0) this.#makeReady(stream);
      else this.#writeQueued(stream);
    }
    this.#isPumping = false;
    this.#outputHold?.resize(output.pendingBytes);
  }

  #fitsNow(stream: Stream, sizeBytes: number): boolean {
    return (
      sizeBytes < QUEUED_BODY_BYTES_MIN &&
      sizeBytes <= this.#initialStreamWindow + stream.sendCredit &&
      sizeBytes <= this.#window &&
      stream.queuedBytes === 0 &&
      this.frames.output.pendingBytes < OUTPUT_HIGH_BYTES
    );
  }

  #writeHeaders(stream: Stream, fields: readonly HeaderField[], endStream: boolean): void {
    this.responseFrameCount++;
    this.servingFrameCount++;
    const block = this.#encoder.encode(fields);
    this.frames.headers(stream.id, block, endStream, this.#payloadBytesMax);
  }

  #writeData(
    stream: Stream,
    prefix: Uint8Array,
    bytes: Uint8Array,
    sizeBytes: number,
    endStream: boolean,
  ): void {
    this.responseFrameCount++;
    this.servingFrameCount++;
    stream.sendCredit -= sizeBytes;
    this.#window -= sizeBytes;
    this.frames.data(stream.id, prefix, bytes, endStream);
  }

  #endLocal(stream: Stream): void {
    stream.advance(Body.ended);
    this.#owner.onLocalEnd(stream);
  }

  /**
   * True if the connection has queued too much. The new bytes are not counted, so a single response
   * may exceed the limits.
   */
  #isOverQueueLimit(sizeBytes: number): boolean {
    const { pool, client } = this.#responses;
    if (this.#queuedBytes > this.#queuedBytesMax) return true;
    if (sizeBytes < QUEUED_BODY_BYTES_MIN || !pool.isOverdrawn) return false;
    return 2 * pool.bytesOf(client) >= pool.limitBytes;
  }

  #enqueue(stream: Stream, parts: readonly Uint8Array[]): void {
    stream.queue ??= new SendQueue(this, stream);
    this.#queuedBytes -= stream.queuedBytes;
    stream.queue.push(parts);
    this.#queuedBytes += stream.queuedBytes;
    this.#makeReady(stream);
    this.pump();
  }

  /** Puts a stream with pending output on the ready or blocked list. */
  #makeReady(stream: Stream): void {
    if (stream.closed || (stream.queuedBytes === 0 && stream.body !== Body.ending)) return;
    const isBlocked = stream.queuedBytes > 0 && this.windowOf(stream) <= 0;
    if (stream.nextWaiting !== undefined) {
      // A ready stream keeps its position even if it just lost its window.
      if (isBlocked || stream.blockedRound !== this.#blockedRound) return;
      this.#stopWaiting(stream);
    }
    if (isBlocked) {
      stream.blockedRound = this.#blockedRound;
      this.#blockedCount++;
      this.#blocked.push(stream);
    } else {
      this.#ready.push(stream);
    }
  }

  /** Removes a stream from the list that it is on. */
  #stopWaiting(stream: Stream): void {
    if (stream.nextWaiting === undefined) return;
    if (stream.blockedRound === this.#blockedRound) this.#blockedCount--;
    stream.blockedRound = -1;
    stopWaiting(stream);
  }

  /** Writes the next frame of a stream's queue, then ends or requeues the stream. */
  #writeQueued(stream: Stream): void {
    const queue = must(stream.queue, 'a stream that is ready has a queue');
    const sizeBytes = Math.min(
      queue.sizeBytes,
      Math.max(this.windowOf(stream), 0),
      this.#window,
      this.#payloadBytesMax,
    );
    const isLast = sizeBytes === queue.sizeBytes && stream.body === Body.ending;
    this.responseFrameCount++;
    if (isLast || sizeBytes >= SERVING_FRAME_BYTES_MIN) this.servingFrameCount++;
    this.frames.dataHeader(stream.id, sizeBytes, isLast && queue.trailers === undefined);
    queue.moveTo(this.frames.output, sizeBytes);
    this.#queuedBytes -= sizeBytes;
    this.dequeuedBytes += sizeBytes;
    stream.sendCredit -= sizeBytes;
    this.#window -= sizeBytes;
    if (isLast && queue.trailers !== undefined) this.#writeHeaders(stream, queue.trailers, true);
    this.wrote();
    if (stream.closed) return;
    if (isLast) {
      this.#endLocal(stream);
      return;
    }
    this.#makeReady(stream);
    if (queue.wantsDrain && queue.sizeBytes <= STREAM_QUEUE_LOW_BYTES) {
      queue.wantsDrain = false;
      stream.events?.onDrain();
    }
  }
}

function isOver(stream: Stream): boolean {
  return stream.closed || stream.body >= Body.ending;
}

function takesBody(stream: Stream): boolean {
  if (isOver(stream)) return false;
  if (stream.body === Body.unsent) broken(`stream ${stream.id}: body sent before the headers`);
  return true;
}

/** Returns false if the stream's owner must wait for `onDrain`. */
function acceptsMore({ queue }: Stream, queuedBytesMax: number): boolean {
  if (queue === undefined || queue.sizeBytes <= queuedBytesMax) return true;
  queue.wantsDrain = true;
  return false;
}
