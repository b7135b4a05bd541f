// An in-process call, for the JSON gateway. It uses the same call objects, interceptors, deadlines,
// metrics and limits as a network call, with the caller in place of the HTTP/2 stream.
//
//   caller --send, end, cancel--> LocalCall --onData, onEnd, onAborted--> ServerCall --> handler
//   caller <--onMessage, onEnd--- LocalCall <-----as a ServerStream------ ServerCall <-----+

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { ConnectionBudget } from '../../../lib/base/response-budget.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { noteBuffers } from '../../../lib/process/garbage.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { BORROWED_BODY_BYTES_MAX, STALLED_TICKS_WANTED_MAX } from '../../http2/limits.ts';
import { ErrorCode, type HeaderField, type ServerStream } from '../../http2/types.ts';
import type { UploadGate } from '../../http2/upload-gate.ts';
import type { DeadlineWheel } from './deadline-wheel.ts';
import type { DecompressQueue } from './decompress-queue.ts';
import type { ByteMetrics } from './grpc-metrics.ts';
import type { BodyOpener, CallHost, SessionServer } from './host.ts';
import {
  LOCAL_HELD_BYTES_MIN,
  LOCAL_TURN_BYTES,
  LOCAL_UNREAD_BYTES_MAX,
  MESSAGE_PREFIX_BYTES,
} from './limits.ts';
import type { MessageFeeds } from './message-feed.ts';
import type { MethodEntry } from './request-head.ts';
import type { ServerCall } from './server-call.ts';
import type { AnyCall, GrpcPeer, LocalCaller } from './types.ts';
import type { WriteGate } from './write-gate.ts';

/** Tracks open calls, for shutdown and counting. */
export interface LocalCallKeeper {
  onLocalFinished(call: ServerCall): void;
  /** The calls whose callers hold bytes of the response budget. */
  readonly holders: Set<LocalCall>;
}

export class LocalCall implements ServerStream, CallHost {
  readonly id = 0;
  readonly peer: GrpcPeer;
  readonly nowMs: number;
  closed = false;
  disconnected = false;
  readonly #server: SessionServer;
  readonly #keeper: LocalCallKeeper;
  readonly #caller: LocalCaller;
  #call: ServerCall | undefined = undefined;
  #budget: ConnectionBudget | undefined = undefined;
  /** Bytes of large messages that the caller is still processing. */
  #heldBytes = 0;
  /** Seconds for which the client has read none of them. */
  #stalledTicks = 0;
  #isUnary = false;
  #isBlocked = false;
  /** Bytes of requests that the handler has not read. */
  #unreadBytes = 0;
  #isWaitedFor = false;
  /** The size of the large message that is being sent; 0 between messages. */
  #messageBytes = 0;
  /** Reassembles a message that is sent in pieces. */
  #gathered: Uint8Array = EMPTY_BYTES;
  #gatheredBytes = 0;
  #gatheredHeldBytes = 0;

  constructor(server: SessionServer, keeper: LocalCallKeeper, peer: GrpcPeer, caller: LocalCaller) {
    this.#server = server;
    this.#keeper = keeper;
    this.#caller = caller;
    this.peer = peer;
    this.nowMs = server.clock.monotonicMs();
  }

  // ---- the caller's side

  /** Attaches the server side of the call. For LocalCalls only. */
  start(call: ServerCall): void {
    this.#call = call;
    this.#isUnary = call.kind === 'unary';
  }

  /**
   * Sends a message with its gRPC prefix. The bytes may be reused afterwards. On false, wait for
   * `onReadable`.
   */
  send(framed: Uint8Array): boolean {
    this.#unreadBytes += framed.length;
    this.#call?.onData(framed, false);
    this.#isWaitedFor = this.#unreadBytes >= LOCAL_UNREAD_BYTES_MAX;
    return !this.#isWaitedFor;
  }

  /** There are no more messages. */
  end(): void {
    this.#call?.onEnd();
  }

  /** Cancels the call. The caller gets no further events. */
  cancel(): void {
    if (this.closed) return;
    this.closed = true;
    this.disconnected = true;
    this.#holdGathered(0);
    this.#call?.onAborted(ErrorCode.cancel);
    this.taken();
  }

  /** The caller is done with all messages it was given. */
  taken(): void {
    if (this.#heldBytes > 0) {
      this.budget.release(this.#heldBytes);
      this.#heldBytes = 0;
      this.#stalledTicks = 0;
      this.#keeper.holders.delete(this);
      this.#server.budget.admit();
    }
    if (!this.#isBlocked) return;
    this.#isBlocked = false;
    this.#call?.onDrain();
  }

  moved(): void {
    this.#stalledTicks = 0;
  }

  /** Once a second. As over HTTP/2, a stream between its messages is bounded by its handler. */
  tick(): void {
    if (++this.#stalledTicks < STALLED_TICKS_WANTED_MAX || !this.budget.isInTheWay) return;
    if (!this.#isUnary && this.#messageBytes === 0) return;
    this.logger.warn('dropped a response', {
      'remote-addr': this.peer.remoteAddress,
      reason: 'the client stopped reading',
      'unsent-bytes': this.#heldBytes,
    });
    this.#caller.onStalled();
    this.taken();
  }

  // ---- ServerStream

  get queuedBytes(): number {
    return this.#heldBytes;
  }

  consumed(sizeBytes: number): void {
    this.#unreadBytes -= sizeBytes;
    if (!this.#isWaitedFor || this.#unreadBytes >= LOCAL_UNREAD_BYTES_MAX) return;
    this.#isWaitedFor = false;
    this.#caller.onReadable();
  }

  withhold(sizeBytes: number): void {
    this.#unreadBytes += sizeBytes;
  }

  beginMessage(): boolean {
    return false;
  }

  endMessage(): void {
    // A local request arrives whole.
  }

  growWindow(): void {
    // It has no window.
  }

  sendHeaders(fields: readonly HeaderField[], endStream: boolean): void {
    if (endStream) this.sendTrailers(fields);
  }

  sendData(bytes: Uint8Array): boolean {
    if (this.closed || this.#messageBytes === 0) return false;
    if (this.#gathered.length === 0) this.#gather(this.#messageBytes);
    this.#gathered.set(bytes, this.#gatheredBytes);
    this.#gatheredBytes += bytes.length;
    if (this.#gatheredBytes < this.#gathered.length) return true;
    const message = this.#gathered;
    this.#gathered = EMPTY_BYTES;
    this.#messageBytes = 0;
    this.#holdGathered(0);
    return this.#tell(message);
  }

  sendParts(parts: readonly Uint8Array[], isLast: boolean): boolean {
    if (this.closed || parts.length === 0) return true;
    const bytes = Buffer.concat(parts);
    noteBuffers(bytes.length);
    const sizeBytes = this.#messageBytes;
    if (isLast) this.#messageBytes = 0;
    this.#hold(bytes.length);
    const isTaken = this.#caller.onPart(bytes, sizeBytes);
    if (!isTaken) this.#isBlocked = true;
    return isTaken;
  }

  sendPrefixed(prefix: Uint8Array, bytes: Uint8Array): boolean {
    if (this.closed) return false;
    const sizeBytes = lengthOf(prefix);
    if (bytes.length === sizeBytes) return this.#tell(bytes);
    this.#messageBytes = sizeBytes;
    return true;
  }

  sendTrailers(fields: readonly HeaderField[]): void {
    let status: number = GrpcStatus.unknown;
    let message = '';
    for (const [name, value] of fields) {
      if (name === 'grpc-status') status = Number(value);
      else if (name === 'grpc-message') message = decodeURIComponent(value);
    }
    this.#finish(status as GrpcStatusCode, message);
  }

  sendUnary(_headers: readonly HeaderField[], _prefix: Uint8Array, bytes: Uint8Array): void {
    if (this.closed) return;
    this.#tell(bytes.length > BORROWED_BODY_BYTES_MAX ? bytes : copyToSlab(bytes));
    this.#finish(GrpcStatus.ok, '');
  }

  sendFrom(
    _headers: readonly HeaderField[],
    _prefix: Uint8Array,
    pieces: Iterator<Uint8Array, void>,
    sizeBytes: number,
  ): void {
    if (this.closed) return;
    this.#messageBytes = sizeBytes;
    this.#gather(sizeBytes);
    this.#takePieces(pieces);
  }

  reset(): void {
    this.#finish(GrpcStatus.internal, 'stream terminated by RST_STREAM');
  }

  // ---- CallHost

  get logger(): Logger {
    return this.#server.logger;
  }

  get compressed(): DecompressQueue {
    return this.#server.compressed;
  }

  get wheel(): DeadlineWheel {
    return this.#server.wheel;
  }

  get bytes(): ByteMetrics {
    return this.#server.bytes;
  }

  get messageBytesMax(): number {
    return this.#server.messageBytesMax;
  }

  /** Created lazily, because small responses do not need it. */
  get budget(): ConnectionBudget {
    this.#budget ??= this.#server.budget.open();
    return this.#budget;
  }

  get feeds(): MessageFeeds {
    return this.#server.feeds;
  }

  get uploads(): UploadGate {
    return this.#server.uploads;
  }

  get writes(): WriteGate {
    return this.#server.writes;
  }

  get openBody(): BodyOpener {
    return this.#server.openBody;
  }

  admit(call: AnyCall): boolean {
    return this.#server.admit(call);
  }

  onCallFinished(call: ServerCall, entry: MethodEntry, status: GrpcStatusCode): void {
    this.#keeper.onLocalFinished(call);
    this.#server.onCallFinished(call.asCall(), entry, status);
    // Release the call, which references the response's rows while the caller may be slow to send.
    // A streamed response has no rows, and its call passes on drains and the cancellation.
    const isStreamed = this.#messageBytes > 0 && this.#gathered.length === 0;
    if (call.kind === 'unary' && !isStreamed) this.#call = undefined;
  }

  #hold(sizeBytes: number): void {
    this.budget.hold(sizeBytes);
    this.#heldBytes += sizeBytes;
    this.#keeper.holders.add(this);
  }

  #tell(bytes: Uint8Array): boolean {
    if (bytes.length >= LOCAL_HELD_BYTES_MIN) this.#hold(bytes.length);
    const isTaken = this.#caller.onMessage(bytes);
    if (!isTaken) this.#isBlocked = true;
    return isTaken;
  }

  #finish(status: GrpcStatusCode, message: string): void {
    if (this.closed) return;
    this.closed = true;
    this.#holdGathered(0);
    this.#caller.onEnd(status, message);
  }

  #gather(sizeBytes: number): void {
    // Its rows are in memory until the copy is complete.
    this.#holdGathered(2 * sizeBytes);
    this.#gathered = Buffer.allocUnsafe(sizeBytes);
    this.#gatheredBytes = 0;
  }

  #holdGathered(sizeBytes: number): void {
    if (sizeBytes === this.#gatheredHeldBytes) return;
    this.budget.hold(sizeBytes - this.#gatheredHeldBytes);
    this.#gatheredHeldBytes = sizeBytes;
    if (this.closed) this.#server.budget.admit();
  }

  /** Takes a part of the response in each turn, as a connection would. */
  #takePieces(pieces: Iterator<Uint8Array, void>): void {
    for (let takenBytes = 0; takenBytes < LOCAL_TURN_BYTES; ) {
      if (this.closed) return;
      const { value } = pieces.next();
      if (value === undefined) {
        this.#finish(GrpcStatus.ok, '');
        return;
      }
      this.sendData(value);
      takenBytes += value.length;
    }
    setImmediate(() => this.#takePieces(pieces));
  }
}

function lengthOf(prefix: Uint8Array): number {
  const view = new DataView(prefix.buffer, prefix.byteOffset, MESSAGE_PREFIX_BYTES);
  return view.getUint32(1);
}
