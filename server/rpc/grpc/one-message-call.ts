// Unary and server-streaming calls, which read one request message and run the handler once. A
// request in a single DATA frame is not copied.
//
//   arriving --whole--> handler --defer--> deferred --proceed--> handler --> handled

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { ERROR_TABLE, GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { type Client, Hold } from '../../../lib/base/memory-pool.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { noteBuffers } from '../../../lib/process/garbage.ts';
import { FIRST_WINDOW_BYTES } from '../../http2/limits.ts';
import type { DelayedCall } from './delayed-calls.ts';
import { MESSAGE_PREFIX_BYTES } from './limits.ts';
import type { MessageReader } from './message-reader.ts';
import { OK_TRAILERS, PLAIN_HEADERS, prefixOf, ServerCall } from './server-call.ts';
import { encodeGrpcMessage } from './status-message.ts';
import type {
  CallContent,
  CancelListener,
  MessageEncoder,
  ServerStreamCall,
  ServerStreamListener,
  ServerStreamMethod,
  StreamedMessage,
  UnaryCall,
  UnaryMethod,
} from './types.ts';

/** Smaller writes never wait for memory. Their number is limited instead. */
const GATED_WRITE_BYTES_MIN = 2048;

abstract class OneMessageCall extends ServerCall implements DelayedCall {
  message: Uint8Array = EMPTY_BYTES;
  isWrite = false;
  #request: 'awaited' | 'arriving' | 'whole' | 'deferred' = 'awaited';
  /** A copy of a deferred request, kept until a handler runs without deferring it again. */
  #kept: Uint8Array | undefined = undefined;
  #writeHold: Hold | undefined = undefined;

  protected abstract runHandler(): void;

  get #isWhole(): boolean {
    return this.#request === 'whole' || this.#request === 'deferred';
  }

  override onData(bytes: Uint8Array, endStream: boolean): void {
    if (bytes.length > 0) {
      this.stream.consumed(bytes.length);
      if (!this.#isWhole && !this.finished) this.#take(bytes);
    }
    if (endStream) this.#checkComplete();
  }

  override onEnd(): void {
    this.#checkComplete();
  }

  defer(): void {
    this.#request = 'deferred';
    if (this.#kept !== undefined || this.finished) return;
    const { length } = this.message;
    // Copy the message, since it may be a view of the socket's buffer.
    noteBuffers(length);
    this.#kept = copyToSlab(this.message);
    this.server.delayed.calls.add(this);
    // Count the request as unhandled, so that a backlog narrows the window of new streams.
    if (length >= GATED_WRITE_BYTES_MIN) this.stream.beginMessage(length);
    this.openUpload().keep(this.#clientOf(length), length, length > FIRST_WINDOW_BYTES);
  }

  proceed(handle: (call: this) => void): void {
    if (this.#kept === undefined) return;
    this.#request = 'whole';
    this.message = this.#kept;
    try {
      handle(this);
    } catch (error) {
      this.failFrom(error);
    }
    this.#onHandled();
  }

  write(handle: (call: this) => void): void {
    if (this.finished) return;
    const { length } = this.message;
    if (length >= GATED_WRITE_BYTES_MIN && this.#writeHold === undefined) {
      this.#writeHold = new Hold(this.server.memory.writes, this.#clientOf(length));
      if (!this.#writeHold.take(length, () => this.proceed(() => this.write(handle)))) {
        this.defer();
        return;
      }
    }
    this.isWrite = true;
    handle(this);
  }

  /**
   * Ends a delayed call. Clients retry after DeadlineExceeded, so a write that has begun gets
   * another status.
   */
  onTimeout(): void {
    if (this.isWrite) this.stop(GrpcStatus.unavailable, ERROR_TABLE.timeout[1]);
    else this.onDeadline();
  }

  protected override finish(status: GrpcStatusCode): void {
    this.#writeHold?.resize(0);
    this.#kept = undefined;
    if (this.upload !== undefined) this.server.delayed.calls.delete(this);
    super.finish(status);
  }

  #clientOf(sizeBytes: number): Client {
    return sizeBytes > FIRST_WINDOW_BYTES ? this.host.client : this.host.smallRequests;
  }

  #take(bytes: Uint8Array): void {
    if (this.reader === undefined && isWholeMessage(bytes)) this.#takeWhole(bytes);
    else this.#gather(bytes);
  }

  #takeWhole(bytes: Uint8Array): void {
    const sizeBytes = bytes.length - MESSAGE_PREFIX_BYTES;
    if (sizeBytes > this.server.messageBytesMax) {
      this.failTooLarge(sizeBytes);
      return;
    }
    const message = bytes.subarray(MESSAGE_PREFIX_BYTES);
    this.countReceived(sizeBytes, message);
    this.#run(message);
  }

  #gather(bytes: Uint8Array): void {
    if (this.reader === undefined) this.reader = this.newReader();
    const reader = this.reader;
    const step = reader.next(bytes, 0);
    if (step === 'incomplete') {
      this.openUpload().hold(reader.heldBytes, bytes.length);
      if (!this.finished && reader.isInBody) this.#pace(reader.lengthBytes);
      return;
    }
    if (step === 'tooLarge') {
      this.failTooLarge(reader.lengthBytes);
      return;
    }
    if (reader.flag === 0) {
      this.#open(reader);
      return;
    }
    this.#request = 'whole';
    // The frame's bytes are borrowed.
    reader.message = new Uint8Array(reader.message);
    this.openUpload().keep(this.#clientOf(reader.lengthBytes), reader.lengthBytes, false);
    this.#openLater();
  }

  /** Holds back the rest of a large request until there is memory for it. */
  #pace(lengthBytes: number): void {
    if (this.#request === 'arriving') return;
    this.#request = 'arriving';
    const sizeBytes = MESSAGE_PREFIX_BYTES + lengthBytes;
    if (!this.stream.beginMessage(sizeBytes)) return;
    const open = (): void => this.stream.growWindow(sizeBytes);
    if (this.openUpload().claim(this.#clientOf(sizeBytes), sizeBytes, open)) open();
    else this.server.delayed.calls.add(this);
  }

  /** A call that ends meanwhile drops its reader, and the queue must not keep it. */
  #openLater(): void {
    const open = (): number => (this.reader === undefined ? 0 : this.#open(this.reader));
    this.server.compressed.add(open, this.upload?.owner);
  }

  /** Returns the uncompressed size. A refused message is charged the maximum. */
  #open(reader: MessageReader): number {
    const message = this.openRead(reader);
    if (message === undefined) return this.server.messageBytesMax;
    this.#run(message);
    return message.length;
  }

  #run(message: Uint8Array): void {
    this.#request = 'whole';
    this.reader = undefined;
    this.message = message;
    try {
      if (this.server.admit(this.asCall())) this.runHandler();
    } catch (error) {
      this.failFrom(error);
    }
    this.#onHandled();
  }

  #onHandled(): void {
    // Clear the view, so that a handler that kept the call cannot see another request's bytes.
    this.message = EMPTY_BYTES;
    if (this.upload === undefined || this.#request === 'deferred') return;
    this.#kept = undefined;
    this.upload.release();
    this.stream.endMessage();
    // Only writes remain subject to the timeout once their handler has run.
    if (!this.isWrite) this.server.delayed.calls.delete(this);
  }

  // etcd: grpc-go ends a unary call without a message with these texts (server.go processUnaryRPC).
  #checkComplete(): void {
    if (this.#isWhole || this.finished) return;
    const text =
      this.reader === undefined || this.reader.atBoundary
        ? 'cardinality violation: received no request message from non-client-streaming RPC'
        : 'unexpected EOF';
    this.fail(GrpcStatus.internal, text);
  }
}

/** True when the frame is one uncompressed message and nothing else. */
function isWholeMessage(bytes: Uint8Array): boolean {
  if (bytes.length < MESSAGE_PREFIX_BYTES || bytes[0] !== 0) return false;
  const low = ((bytes[2] as number) << 16) | ((bytes[3] as number) << 8) | (bytes[4] as number);
  return (bytes[1] as number) * 0x1000000 + low === bytes.length - MESSAGE_PREFIX_BYTES;
}

export class UnaryServerCall extends OneMessageCall implements UnaryCall {
  override readonly kind = 'unary' as const;
  listener: CancelListener | undefined = undefined;
  content: CallContent | undefined = undefined;

  respond<T>(encoder: MessageEncoder<T>, value: T): void {
    if (this.finished) return;
    this.record?.onResponse(value);
    const bytes = this.encode(encoder, value);
    if (bytes !== undefined) this.respondBytes(bytes);
  }

  respondBytes(bytes: Uint8Array): void {
    if (this.finished || !this.isSendable(bytes.length)) return;
    this.record?.onResponse(bytes);
    this.countSent(bytes.length);
    this.stream.sendUnary(PLAIN_HEADERS, prefixOf(bytes.length), bytes, OK_TRAILERS);
    this.#end();
  }

  /** As in etcd, the call is counted and logged when its response is ready, not when it is read. */
  protected override sendStreamed(message: StreamedMessage, sizeBytes: number): void {
    const wantsMore = this.sendPrefix(sizeBytes);
    this.#end();
    this.startFeed(message, sizeBytes, (status) => {
      if (status === undefined) this.stream.sendTrailers(OK_TRAILERS);
      else
        this.stream.sendTrailers([
          ['grpc-status', String(status.code)],
          ['grpc-message', encodeGrpcMessage(status.message)],
        ]);
    });
    if (wantsMore) this.feed?.resume();
  }

  #end(): void {
    this.headersSent = true;
    // Sending may have exceeded a limit and already aborted the call.
    if (!this.finished) this.finish(GrpcStatus.ok);
  }

  override onDrain(): void {
    this.feed?.resume();
  }

  protected override runHandler(): void {
    // The session creates this class only for unary methods.
    (this.entry.method as UnaryMethod).handle(this);
  }

  override asCall(): UnaryCall {
    return this;
  }

  protected override listenerOf(): CancelListener | undefined {
    return this.listener;
  }
}

export class ServerStreamServerCall extends OneMessageCall implements ServerStreamCall {
  override readonly kind = 'serverStream' as const;
  listener: ServerStreamListener | undefined = undefined;

  override onDrain(): void {
    if (!this.finished && !this.goesOn()) this.listener?.onDrain(this);
  }

  protected override runHandler(): void {
    (this.entry.method as ServerStreamMethod).handle(this);
  }

  override asCall(): ServerStreamCall {
    return this;
  }

  protected override listenerOf(): CancelListener | undefined {
    return this.listener;
  }
}
