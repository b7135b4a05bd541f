// Sends response headers, bodies and trailers under flow control. A frame is written directly if
// the windows and output buffer allow. Otherwise the body is queued on its stream, and ready
// streams are served round-robin, one frame at a time.

import { broken } from '../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { type ConnectionBudget, ResponseBudget } from '../../lib/base/response-budget.ts';
import { copyToSlab } from '../../lib/base/slab.ts';
import { FrameWriter } from './frame-writer.ts';
import {
  copyBytes,
  copyRange,
  DEFAULT_PAYLOAD_BYTES_MAX,
  DEFAULT_WINDOW_BYTES,
  WINDOW_BYTES_MAX,
} from './frames.ts';
import { HpackEncoder } from './hpack-encoder.ts';
import {
  BORROWED_BODY_BYTES_MAX,
  OUTPUT_BYTES_MAX,
  OUTPUT_HIGH_BYTES,
  PUMPED_FRAMES_MAX,
  SENT_PAYLOAD_BYTES_MAX,
  SERVING_FRAME_BYTES_MIN,
  STALLED_TICKS_MAX,
  STALLED_TICKS_WANTED_MAX,
  STREAM_QUEUE_HIGH_BYTES,
  STREAM_QUEUE_LOW_BYTES,
  STUCK_TICKS,
  ZERO_COPY_BYTES_MIN,
} from './limits.ts';
import type { Stream, StreamSender } from './stream.ts';
import type { HeaderField } from './types.ts';
import { stopWaiting, WaitingList } from './waiting-list.ts';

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

/** For connections without a memory budget. */
const NO_LIMIT = new ResponseBudget(Number.POSITIVE_INFINITY);

export class Sender implements StreamSender {
  /** For control frames. Call `wrote` afterwards. */
  readonly frames: FrameWriter = new FrameWriter();
  /** HEADERS and DATA frames framed so far. */
  responseFrameCount = 0;
  /** The same count without frames cut short by a tiny window. These earn control budget. */
  servingFrameCount = 0;
  readonly #owner: SenderOwner;
  readonly #encoder: HpackEncoder = new HpackEncoder();
  readonly #queuedBytesMax: number;
  readonly #budget: ConnectionBudget;
  #queuedBytes = 0;
  #tickCount = 0;
  /** The tick at which queued bytes were last framed, or the first were queued. */
  #movedTick = 0;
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

  constructor(
    owner: SenderOwner,
    queuedBytesMax: number,
    budget: ConnectionBudget = NO_LIMIT.open(),
  ) {
    this.#owner = owner;
    this.#queuedBytesMax = queuedBytesMax;
    this.#budget = budget;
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
    if (stream.closed || stream.endQueued) return;
    if (stream.headersSent) broken(`stream ${stream.id}: response headers sent twice`);
    stream.headersSent = true;
    this.#writeHeaders(stream, fields, endStream);
    this.wrote();
    if (endStream && !stream.closed) this.#endLocal(stream);
  }

  sendData(stream: Stream, bytes: Uint8Array, endStream: boolean): boolean {
    return this.sendPrefixed(stream, EMPTY_BYTES, bytes, endStream);
  }

  sendPrefixed(stream: Stream, prefix: Uint8Array, bytes: Uint8Array, endStream: boolean): boolean {
    if (stream.closed || stream.endQueued) return true;
    if (!stream.headersSent) broken(`stream ${stream.id}: body sent before the headers`);
    const sizeBytes = prefix.length + bytes.length;
    if (sizeBytes === 0 && !endStream) return true;
    if (this.#fitsNow(stream, sizeBytes)) {
      this.#writeData(stream, prefix, bytes, sizeBytes, endStream);
      this.wrote();
      if (endStream && !stream.closed) this.#endLocal(stream);
      return true;
    }
    if (prefix.length > 0) this.#enqueue(stream, copyRange(prefix, 0, prefix.length));
    if (bytes.length > 0) this.#enqueue(stream, bytes);
    if (stream.closed) return true;
    stream.endQueued = endStream;
    return this.#sendQueued(stream);
  }

  sendParts(stream: Stream, parts: readonly Uint8Array[], isLast: boolean): boolean {
    if (stream.closed || stream.endQueued) return true;
    stream.isFed = !isLast;
    for (let i = 0; i < parts.length; i++) this.#push(stream, parts[i] as Uint8Array);
    return this.#sendQueued(stream);
  }

  /** Returns false if the stream's owner must wait for `onDrain`. */
  #sendQueued(stream: Stream): boolean {
    this.#makeReady(stream);
    this.pump();
    if (stream.closed || stream.queuedBytes === 0) return true;
    if (stream.queuedBytes <= STREAM_QUEUE_HIGH_BYTES && !this.#budget.isFull) return true;
    stream.wantsDrain = true;
    return false;
  }

  sendTrailers(stream: Stream, fields: readonly HeaderField[]): void {
    if (stream.closed || stream.endQueued) return;
    if (!stream.headersSent) broken(`stream ${stream.id}: trailers sent before the headers`);
    if (stream.queuedBytes > 0) {
      stream.endQueued = true;
      stream.trailers = fields;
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
    if (stream.closed || stream.endQueued) return;
    const sizeBytes = prefix.length + bytes.length;
    if (!this.#fitsNow(stream, sizeBytes)) {
      const kept = bytes.length > BORROWED_BODY_BYTES_MAX ? bytes : copyToSlab(bytes);
      this.sendHeaders(stream, headers, false);
      this.sendPrefixed(stream, prefix, kept, false);
      this.sendTrailers(stream, trailers);
      return;
    }
    if (stream.headersSent) broken(`stream ${stream.id}: response headers sent twice`);
    stream.headersSent = true;
    this.#writeHeaders(stream, headers, false);
    if (sizeBytes > 0) this.#writeData(stream, prefix, bytes, sizeBytes, false);
    this.#writeHeaders(stream, trailers, true);
    this.wrote();
    if (!stream.closed) this.#endLocal(stream);
  }

  sendFrom(
    stream: Stream,
    headers: readonly HeaderField[],
    prefix: Uint8Array,
    pieces: Iterator<Uint8Array, void>,
    sizeBytes: number,
    trailers: readonly HeaderField[],
  ): void {
    if (stream.closed || stream.endQueued) return;
    this.sendHeaders(stream, headers, false);
    this.#enqueue(stream, copyRange(prefix, 0, prefix.length));
    if (stream.closed) return;
    this.#hold(stream, sizeBytes);
    stream.pieces = pieces;
    stream.endQueued = true;
    stream.trailers = trailers;
    this.#makeReady(stream);
    this.pump();
  }

  /** Discards a closed stream's queue. */
  forget(stream: Stream): void {
    this.#stopWaiting(stream);
    this.#queuedBytes -= stream.queuedBytes;
    stream.queuedBytes = 0;
    if (stream.heldBytes > 0) this.#hold(stream, -stream.heldBytes);
    stream.queue = undefined;
    stream.pieces = undefined;
    stream.trailers = undefined;
    stream.wantsDrain = false;
  }

  /**
   * Called once a second. Drops complete responses that the peer has not read for a long time,
   * sooner if other reads need the memory. A streamed message holds little, so it is dropped only
   * then. Ongoing streams are bounded by their owners.
   */
  tick(): void {
    this.#tickCount++;
    if (this.#queuedBytes === 0) return;
    const { isInTheWay } = this.#budget;
    const ticksMax = isInTheWay ? STALLED_TICKS_WANTED_MAX : STALLED_TICKS_MAX;
    const since = this.#tickCount - ticksMax;
    const isStalled = (stream: Stream): boolean =>
      (stream.endQueued || (stream.isFed && isInTheWay)) && stream.movedTick <= since;
    const stalled = [...this.#ready.filter(isStalled), ...this.#blocked.filter(isStalled)];
    for (const stream of stalled) this.#owner.onExcess(stream, 'the client stopped reading', false);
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
      if (stream.queuedBytes > 0 && this.#windowOf(stream) <= 0) this.#makeReady(stream);
      else this.#writeQueued(stream);
    }
    this.#isPumping = false;
  }

  #fitsNow(stream: Stream, sizeBytes: number): boolean {
    return (
      sizeBytes < ZERO_COPY_BYTES_MIN &&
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
    stream.localEnded = true;
    stream.endQueued = true;
    this.#owner.onLocalEnd(stream);
  }

  #enqueue(stream: Stream, bytes: Uint8Array): void {
    // Only bytes already queued count, so a single response may exceed the limits.
    if (this.#queuedBytes > this.#queuedBytesMax) {
      this.#owner.onExcess(stream, 'too many unread responses on the connection', true);
    } else if (
      bytes.length >= ZERO_COPY_BYTES_MIN &&
      this.#budget.isOverfull &&
      this.#isHoarding()
    ) {
      this.#owner.onExcess(stream, 'too many unread responses', true);
    }
    if (!stream.closed) this.#push(stream, bytes);
  }

  /** A client that reads its responses does not lose one for what others leave unread. */
  #isHoarding(): boolean {
    const isStuck = this.#queuedBytes > 0 && this.#tickCount - this.#movedTick >= STUCK_TICKS;
    return isStuck || this.#budget.isOverShare;
  }

  #push(stream: Stream, bytes: Uint8Array): void {
    if (this.#queuedBytes === 0) this.#movedTick = this.#tickCount;
    if (stream.queue === undefined) {
      stream.queue = [];
      stream.movedTick = this.#tickCount;
    }
    stream.queue.push(bytes);
    stream.queuedBytes += bytes.length;
    this.#queuedBytes += bytes.length;
    this.#hold(stream, bytes.length);
  }

  #hold(stream: Stream, sizeBytes: number): void {
    stream.heldBytes += sizeBytes;
    this.#budget.hold(sizeBytes);
  }

  /** Keeps more than a frame in the queue until the pieces end, so that the last
   * frame is known. */
  #refill(stream: Stream, pieces: Iterator<Uint8Array, void>): void {
    while (stream.queuedBytes <= this.#payloadBytesMax) {
      const { value } = pieces.next();
      if (value === undefined) {
        stream.pieces = undefined;
        return;
      }
      // Counted with all pieces already.
      this.#hold(stream, -value.length);
      this.#push(stream, value);
    }
  }

  #windowOf(stream: Stream): number {
    return this.#initialStreamWindow + stream.sendCredit;
  }

  /** Puts a stream with pending output on the ready or blocked list. */
  #makeReady(stream: Stream): void {
    if (stream.closed || (stream.queuedBytes === 0 && !stream.endQueued)) return;
    const isBlocked = stream.queuedBytes > 0 && this.#windowOf(stream) <= 0;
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
    if (stream.pieces !== undefined) this.#refill(stream, stream.pieces);
    const sizeBytes = Math.min(
      stream.queuedBytes,
      Math.max(this.#windowOf(stream), 0),
      this.#window,
      this.#payloadBytesMax,
    );
    const isLast = sizeBytes === stream.queuedBytes && stream.endQueued;
    const endStream = isLast && stream.trailers === undefined;
    this.responseFrameCount++;
    if (isLast || sizeBytes >= SERVING_FRAME_BYTES_MIN) this.servingFrameCount++;
    this.frames.dataHeader(stream.id, sizeBytes, endStream);
    this.#moveQueued(stream, sizeBytes);
    stream.sendCredit -= sizeBytes;
    this.#window -= sizeBytes;
    if (isLast && stream.trailers !== undefined) this.#writeHeaders(stream, stream.trailers, true);
    this.wrote();
    if (stream.closed) return;
    if (isLast) {
      this.#endLocal(stream);
      return;
    }
    this.#makeReady(stream);
    if (stream.wantsDrain && stream.queuedBytes <= STREAM_QUEUE_LOW_BYTES) {
      stream.wantsDrain = false;
      stream.events?.onDrain();
    }
  }

  /**
   * Moves bytes from the front of a queue into the output: short pieces by copying, long ones as
   * they are.
   */
  #moveQueued(stream: Stream, sizeBytes: number): void {
    const output = this.frames.output;
    const queue = stream.queue ?? [];
    let rest = sizeBytes;
    while (rest > 0) {
      const bytes = queue[stream.queueIndex] as Uint8Array;
      const from = stream.queueOffset;
      const count = Math.min(bytes.length - from, rest);
      const part = count === bytes.length ? bytes : bytes.subarray(from, from + count);
      if (count >= ZERO_COPY_BYTES_MIN) {
        output.append(part);
      } else {
        output.reserve(count);
        output.at = copyBytes(output.slab, output.at, part, count);
      }
      rest -= count;
      stream.queueOffset = from + count;
      if (stream.queueOffset === bytes.length) {
        this.#hold(stream, -bytes.length);
        // No longer counted, so it must not stay in memory until the queue is moved.
        queue[stream.queueIndex++] = EMPTY_BYTES;
        stream.queueOffset = 0;
      }
    }
    stream.queuedBytes -= sizeBytes;
    stream.movedTick = this.#tickCount;
    this.#movedTick = this.#tickCount;
    this.#queuedBytes -= sizeBytes;
    if (stream.queueIndex === queue.length) {
      stream.queue = undefined;
      stream.queueIndex = 0;
    } else if (stream.queueIndex >= 64 && 2 * stream.queueIndex >= queue.length) {
      // Compacting when half of the queue is consumed takes amortized constant time.
      queue.splice(0, stream.queueIndex);
      stream.queueIndex = 0;
    }
  }
}
