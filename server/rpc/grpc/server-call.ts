// The base class of unary and streaming calls. One object per call serves as the stream's event
// receiver, the handler's call object and the deadline wheel's node.
//
//   open --(status sent)--> finished
//   open --(RST_STREAM, deadline, connection lost)--> finished + cancelled, the listener is told once

import { AssertionError } from '../../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { BODY_EVICTED } from '../../../lib/base/client-memory.ts';
import { GrpcStatus, type GrpcStatusCode, isEtcdError } from '../../../lib/base/errors.ts';
import { Hold } from '../../../lib/base/memory-pool.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { noteBuffers } from '../../../lib/process/garbage.ts';
import { constantFields } from '../../http2/hpack-field.ts';
import { BORROWED_BODY_BYTES_MAX } from '../../http2/limits.ts';
import type { HeaderField, RequestHead, StreamEvents } from '../../http2/types.ts';
import type { Upload } from '../../http2/upload.ts';
import { NOT_IN_WHEEL, type TimedCall } from './deadline-wheel.ts';
import { isRefusal, openMessage } from './decompress.ts';
import type { CallHost, CallStream, SessionServer } from './host.ts';
import { MESSAGE_PREFIX_BYTES } from './limits.ts';
import { type FeedFailure, MessageFeed } from './message-feed.ts';
import { MessageReader } from './message-reader.ts';
import { type MethodEntry, maybeField } from './request-head.ts';
import { encodeGrpcMessage } from './status-message.ts';
import type {
  AnyCall,
  CallAccount,
  CallRecord,
  CancelListener,
  CancelReason,
  GrpcCall,
  GrpcPeer,
  MessageEncoder,
  ServerStreamListener,
  StreamedMessage,
} from './types.ts';

/** etcd: v3rpc/grpc.go maxSendBytes, math.MaxInt32. It fits in one Buffer, which can hold 4 GiB. */
const SENT_MESSAGE_BYTES_MAX = 0x7fffffff;

/** Smaller responses are encoded at once, whatever their row count: 2 ms. */
const PIECED_RESPONSE_BYTES_MIN = 256 * 1024;

/**
 * A full stream still queues a burst of this size: the events of a few slices of applying. Reading
 * them from the store again would cost several times as much as sending them.
 */
const BURST_BYTES_MAX = 4 * 1024 * 1024;

/** The part of the pool of responses in which bursts are queued, so that they crowd nobody out. */
const BURST_FRACTION = 1 / 4;

/** The call's parameters from the request head. */
export interface CallStart {
  readonly entry: MethodEntry;
  readonly timeoutMs: number;
  readonly encoding: string;
}

const STATUS_FIELD: HeaderField = [':status', '200'];
export const CONTENT_TYPE_FIELD: HeaderField = ['content-type', 'application/grpc'];
const OK_FIELD: HeaderField = ['grpc-status', '0'];
export const PLAIN_HEADERS: readonly HeaderField[] = constantFields([
  STATUS_FIELD,
  CONTENT_TYPE_FIELD,
]);
export const OK_TRAILERS: readonly HeaderField[] = constantFields([OK_FIELD]);

export interface CutStatus {
  readonly code: GrpcStatusCode;
  readonly message: string;
}

/**
 * The statuses of a response that ends early. None is a refusal, since a write has been applied by
 * then.
 */
const CUT_STATUSES: Readonly<Record<FeedFailure, CutStatus>> = {
  lost: {
    code: GrpcStatus.unavailable,
    message: 'etcdserver: the data of this response was compacted or replaced while it was sent',
  },
  stalled: { code: GrpcStatus.unavailable, message: 'the client stopped reading' },
  wrongSize: {
    code: GrpcStatus.internal,
    message: 'etcdserver: the data of this response does not have the announced size',
  },
};

export abstract class ServerCall implements StreamEvents, TimedCall, GrpcCall {
  abstract readonly kind: GrpcCall['kind'];
  /** Returns this call with the type of its kind. */
  abstract asCall(): AnyCall;
  protected abstract listenerOf(): CancelListener | ServerStreamListener | undefined;

  readonly head: RequestHead;
  readonly deadlineMs: number;
  readonly startedMs: number;
  finished = false;
  isRedirected = false;
  workMs = 0;
  account: CallAccount | undefined = undefined;
  record: CallRecord | undefined = undefined;
  guarded: GrpcCall['guarded'] = undefined;
  #cost = 0;
  protected upload: Upload | undefined = undefined;
  /** The memory reserved for the next message. */
  #reserved: Hold | undefined = undefined;
  wheelSlot: number = NOT_IN_WHEEL;
  wheelNext: TimedCall | undefined = undefined;
  wheelPrevious: TimedCall | undefined = undefined;
  protected readonly host: CallHost;
  protected readonly server: SessionServer;
  protected readonly stream: CallStream;
  protected readonly entry: MethodEntry;
  protected readonly encoding: string;
  protected reader: MessageReader | undefined = undefined;
  protected headersSent = false;
  /** The feed that sends a large message. It can outlive a unary call. */
  protected feed: MessageFeed | undefined = undefined;
  /** Operations to run once the feed has finished. */
  #later: (() => unknown)[] | undefined = undefined;

  constructor(host: CallHost, stream: CallStream, head: RequestHead, start: CallStart) {
    this.head = head;
    this.startedMs = host.nowMs;
    this.deadlineMs = host.nowMs + start.timeoutMs;
    this.host = host;
    this.server = host.server;
    this.stream = stream;
    this.entry = start.entry;
    this.encoding = start.encoding;
    start.entry.metrics.started.inc();
    if (start.timeoutMs !== Number.POSITIVE_INFINITY) host.server.wheel.add(this);
  }

  get path(): string {
    return this.entry.path;
  }

  get peer(): GrpcPeer {
    return this.host.peer;
  }

  get spareBytes(): number {
    return this.server.memory.spareBytes(this.host.client);
  }

  reserve(sizeBytes: number, onRoom: () => void): boolean {
    if (this.finished || sizeBytes <= this.spareBytes) return true;
    if (this.#reserved === undefined) {
      // An unused reservation counts as stalled, so the pool reclaims it for waiting clients.
      const unused = { takeMovedBytes: () => 0, onEvict: () => this.#reserved?.resize(0) };
      this.#reserved = new Hold(this.server.memory.responses, this.host.client, unused);
    }
    return this.#reserved.sizeBytes > 0 || this.#reserved.take(sizeBytes, onRoom);
  }

  openRows(): Hold {
    return new Hold(this.server.memory.reads, this.host.client);
  }

  charge(account: CallAccount, cost: number): void {
    this.account = account;
    this.#cost = cost;
    const { client, smallRequests } = this.host;
    if (account.user === '' || client.owner !== undefined) return;
    client.owner = account.owner;
    smallRequests.owner = account.owner;
  }

  /** The memory of requests that the handler has not seen yet. */
  protected openUpload(): Upload {
    this.upload ??= this.server.openUpload(this, () =>
      this.stop(GrpcStatus.resourceExhausted, `etcdserver: ${BODY_EVICTED}`),
    );
    return this.upload;
  }

  metadata(name: string): string | undefined {
    return maybeField(this.head, name);
  }

  fail(status: GrpcStatusCode, message: string): void {
    if (this.finished) return;
    const fields: HeaderField[] = this.headersSent ? [] : [STATUS_FIELD, CONTENT_TYPE_FIELD];
    fields.push(['grpc-status', String(status)], ['grpc-message', encodeGrpcMessage(message)]);
    this.#sendLast(fields);
    this.finish(status);
  }

  /**
   * Fails the call with a handler's error. An EtcdError keeps its status, others become Unknown,
   * and failed assertions are rethrown.
   */
  failFrom(error: unknown): void {
    if (error instanceof AssertionError) throw error;
    if (isEtcdError(error)) {
      this.fail(error.status, error.message);
      return;
    }
    const text = messageOf(error);
    this.server.logger.error('gRPC handler failed', { method: this.path, error: text });
    this.fail(GrpcStatus.unknown, text);
  }

  abstract onData(bytes: Uint8Array, endStream: boolean): void;
  abstract onEnd(): void;
  abstract onDrain(): void;

  onAborted(_errorCode: number): void {
    this.feed?.close();
    this.cancel(GrpcStatus.canceled, this.host.disconnected ? 'disconnected' : 'cancelled');
  }

  onDeadline(): void {
    if (this.finished) return;
    const listener = this.listenerOf();
    this.fail(GrpcStatus.deadlineExceeded, 'context deadline exceeded');
    listener?.onCancelled(this, 'deadline');
  }

  /** Ends the call from outside its handler, as at shutdown. */
  stop(status: GrpcStatusCode, message: string): void {
    if (this.finished) return;
    const listener = this.listenerOf();
    this.fail(status, message);
    listener?.onCancelled(this, 'stopping');
  }

  protected cancel(status: GrpcStatusCode, reason: CancelReason): void {
    if (this.finished) return;
    const listener = this.listenerOf();
    this.finish(status);
    listener?.onCancelled(this, reason);
  }

  /** Records the end of the call, after everything was sent. */
  protected finish(status: GrpcStatusCode): void {
    this.finished = true;
    this.feed?.close();
    this.#reserved?.resize(0);
    this.#later = undefined;
    this.reader = undefined;
    if (this.wheelSlot !== NOT_IN_WHEEL) this.server.wheel.remove(this);
    this.entry.metrics.handled[status]?.inc();
    this.upload?.release();
    this.account?.onFinished(this.#cost, status);
    this.record?.onEnd(status);
    this.host.onCallFinished(this, this.entry, status);
  }

  /** Returns the reader's message, decompressed. On error, fails the call and returns undefined. */
  protected openRead(reader: MessageReader): Uint8Array | undefined {
    let message = reader.message;
    if (reader.flag !== 0) {
      const opened = openMessage(reader.flag, this.encoding, message, this.server.messageBytesMax);
      if (isRefusal(opened)) {
        this.fail(opened.status, opened.message);
        return undefined;
      }
      message = opened;
    }
    this.countReceived(message.length, message);
    return message;
  }

  addWork(tookMs: number): void {
    this.workMs += tookMs;
    const { taps } = this.server;
    for (let i = 0; i < taps.length; i++) taps[i]?.onWork(this, tookMs);
  }

  protected countReceived(sizeBytes: number, message: Uint8Array): void {
    this.entry.metrics.received.inc();
    this.server.bytes.received.add(sizeBytes);
    const { taps } = this.server;
    for (let i = 0; i < taps.length; i++) taps[i]?.onReceived?.(this, sizeBytes, message);
  }

  protected countSent(sizeBytes: number): void {
    // Release only a granted reservation: resizing a pending one would cancel it.
    if (this.#reserved !== undefined && this.#reserved.sizeBytes > 0) this.#reserved.resize(0);
    this.entry.metrics.sent.inc();
    this.server.bytes.sent.add(sizeBytes);
    const { taps } = this.server;
    for (let i = 0; i < taps.length; i++) taps[i]?.onSent(this, sizeBytes);
    this.account?.onSent(sizeBytes, this.kind !== 'bidi');
  }

  protected failTooLarge(lengthBytes: number): void {
    const sizes = `(${lengthBytes} vs. ${this.server.messageBytesMax})`;
    this.fail(GrpcStatus.resourceExhausted, `grpc: received message larger than max ${sizes}`);
  }

  /**
   * Encodes a response. Returns undefined if the call failed or the response is sent in pieces.
   * This may run inside the node's loop, where an exception is fatal, so a failed allocation ends
   * only this call.
   */
  protected encode<T>(encoder: MessageEncoder<T>, value: T): Uint8Array | undefined {
    try {
      const sizeBytes = encoder.sizeBytes(value);
      if (!this.isSendable(sizeBytes)) return undefined;
      if (this.kind === 'unary' && sizeBytes <= BORROWED_BODY_BYTES_MAX) {
        return encodeBorrowed(encoder, value, sizeBytes);
      }
      const streamed = encoder.stream?.(value) ?? inPieces(encoder, value, sizeBytes);
      if (streamed === undefined) return encodeMessage(encoder, value, sizeBytes);
      this.sendStreamed(streamed, sizeBytes);
      return undefined;
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      const text = messageOf(error);
      this.server.logger.error('failed to encode a response', { method: this.path, error: text });
      this.stop(GrpcStatus.internal, `grpc: error while marshaling: ${text}`);
      return undefined;
    }
  }

  /** Starts sending a large message. Messages sent in the meantime are queued. */
  protected sendStreamed(message: StreamedMessage, sizeBytes: number): void {
    const wantsMore = this.sendPrefix(sizeBytes);
    this.startFeed(message, sizeBytes, (status) => {
      if (status === undefined) this.#onFeedDone();
      else this.stop(status.code, status.message);
    });
    if (wantsMore) this.feed?.resume();
  }

  protected sendPrefix(sizeBytes: number): boolean {
    this.countSent(sizeBytes);
    if (!this.headersSent) this.stream.sendHeaders(PLAIN_HEADERS, false);
    this.headersSent = true;
    return this.stream.sendPrefixed(prefixOf(sizeBytes), EMPTY_BYTES, false);
  }

  /** `onEnd` gets a status if the message was cut short. */
  protected startFeed(
    message: StreamedMessage,
    sizeBytes: number,
    onEnd: (status: CutStatus | undefined) => void,
  ): void {
    const { stream, host } = this;
    if (stream.closed) {
      message.close();
      return;
    }
    const end = (failure: FeedFailure | undefined): void => {
      this.feed = undefined;
      const status = failure && CUT_STATUSES[failure];
      if (status !== undefined) {
        const fields = { 'remote-addr': this.peer.remoteAddress, method: this.path };
        this.server.logger.warn('dropped a response', { ...fields, reason: status.message });
      }
      onEnd(status);
    };
    const target = { stream, client: host.client, onEnd: end };
    this.feed = new MessageFeed(this.server.feeds, target, message, sizeBytes);
  }

  /** After a large message, runs the queued operations and then signals drain. */
  #onFeedDone(): void {
    const later = this.#later ?? [];
    this.#later = undefined;
    // If one of them is large too, the rest are queued again.
    for (let i = 0; i < later.length; i++) (later[i] as () => unknown)();
    if (this.feed === undefined) this.onDrain();
  }

  /** Resumes a partly sent large message. Returns false if there is none. */
  protected goesOn(): boolean {
    this.feed?.resume();
    return this.feed !== undefined;
  }

  /**
   * Fails the call unless a message of this size may be sent. etcd: grpc-go's texts, server.go and
   * stream.go.
   */
  protected isSendable(sizeBytes: number): boolean {
    if (sizeBytes <= SENT_MESSAGE_BYTES_MAX) return true;
    const who = this.kind === 'unary' ? 'grpc: ' : '';
    const text = `${who}trying to send message larger than max`;
    // Use `stop` to notify a stream's handler, which would otherwise continue.
    this.stop(GrpcStatus.resourceExhausted, `${text} (${sizeBytes} vs. ${SENT_MESSAGE_BYTES_MAX})`);
    return false;
  }

  /** Bytes the peer has not taken yet. */
  get queuedBytes(): number {
    return this.stream.queuedBytes;
  }

  get takesBurst(): boolean {
    const { heldBytes, limitBytes } = this.server.memory.responses;
    const hasRoom = this.queuedBytes < BURST_BYTES_MAX && heldBytes < BURST_FRACTION * limitBytes;
    return hasRoom && this.feed === undefined && this.host.isLocal !== true;
  }

  reportPostponed(listener: (() => void) | undefined): void {
    this.host.client.onPostponed = listener;
  }

  /** Streams only: encodes and sends a message. */
  send<T>(encoder: MessageEncoder<T>, value: T): boolean {
    if (this.finished) return false;
    if (this.feed !== undefined) return this.#sendLater(() => this.send(encoder, value));
    const bytes = this.encode(encoder, value);
    return bytes !== undefined && this.sendBytes(bytes);
  }

  /** Streams only: sends an encoded message. */
  sendBytes(bytes: Uint8Array): boolean {
    if (this.finished || !this.isSendable(bytes.length)) return false;
    if (this.feed !== undefined) return this.#sendLater(() => this.sendBytes(bytes));
    this.countSent(bytes.length);
    if (!this.headersSent) {
      this.headersSent = true;
      this.stream.sendHeaders(PLAIN_HEADERS, false);
    }
    return this.stream.sendPrefixed(prefixOf(bytes.length), bytes, false);
  }

  #sendLater(task: () => unknown): false {
    this.#later ??= [];
    this.#later.push(task);
    return false;
  }

  /** Streams only: ends the call with OK. */
  end(): void {
    if (this.finished) return;
    if (this.feed !== undefined) {
      this.#sendLater(() => this.end());
      return;
    }
    if (!this.headersSent) this.#sendLast([...PLAIN_HEADERS, OK_FIELD]);
    else this.#sendLast(OK_TRAILERS);
    this.finish(GrpcStatus.ok);
  }

  protected newReader(): MessageReader {
    return new MessageReader(this.server.messageBytesMax);
  }

  #sendLast(fields: readonly HeaderField[]): void {
    if (this.headersSent) this.stream.sendTrailers(fields);
    else this.stream.sendHeaders(fields, true);
    this.headersSent = true;
  }
}

/** Wraps an in-memory message that is too large to encode at once. */
function inPieces<T>(
  encoder: MessageEncoder<T>,
  value: T,
  sizeBytes: number,
): StreamedMessage | undefined {
  const pieces =
    sizeBytes < PIECED_RESPONSE_BYTES_MIN ? undefined : encoder.pieces?.(value, sizeBytes);
  return pieces && { pieces, heldBytes: 0, close: () => undefined };
}

/** The bytes of one message. */
export function encodeMessage<T>(
  encoder: MessageEncoder<T>,
  value: T,
  sizeBytes: number = encoder.sizeBytes(value),
): Uint8Array {
  noteBuffers(sizeBytes);
  const bytes = Buffer.allocUnsafe(sizeBytes);
  encoder.write(value, bytes, 0);
  return bytes;
}

const borrowed = Buffer.alloc(BORROWED_BODY_BYTES_MAX);
/** Cached by length, because creating a view costs as much as encoding a put response. */
const borrowedViews = new Array<Uint8Array | undefined>(BORROWED_BODY_BYTES_MAX + 1);

/** The bytes of one short message; valid until the next call. */
function encodeBorrowed<T>(encoder: MessageEncoder<T>, value: T, sizeBytes: number): Uint8Array {
  borrowedViews[sizeBytes] ??= borrowed.subarray(0, sizeBytes);
  const bytes = borrowedViews[sizeBytes];
  encoder.write(value, bytes, 0);
  return bytes;
}

// The engine copies a prefix before it returns, so one buffer serves every message.
const prefix = new Uint8Array(MESSAGE_PREFIX_BYTES);

/** Flag and length before an uncompressed message; valid until the next call. */
export function prefixOf(sizeBytes: number): Uint8Array {
  prefix[1] = sizeBytes >>> 24;
  prefix[2] = sizeBytes >>> 16;
  prefix[3] = sizeBytes >>> 8;
  prefix[4] = sizeBytes;
  return prefix;
}
