// Unary and server-streaming calls, which read one request message and run the handler once. A
// request in a single DATA frame is not copied.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { noteBuffers } from '../../../lib/process/garbage.ts';
import { FIRST_WINDOW_BYTES } from '../../http2/limits.ts';
import type { Upload } from '../../http2/upload-gate.ts';
import { GATED_WRITE_BYTES_MIN, MESSAGE_PREFIX_BYTES } from './limits.ts';
import type { MessageReader } from './message-reader.ts';
import { OK_TRAILERS, prefixOf, ServerCall } from './server-call.ts';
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
import type { WaitingWrite } from './write-gate.ts';

abstract class OneMessageCall extends ServerCall implements WaitingWrite {
  message: Uint8Array = EMPTY_BYTES;
  #handled = false;
  /** The length of its request is known, and the rest has yet to arrive. */
  #isArriving = false;
  #upload: Upload | undefined = undefined;
  /** What it holds of the write gate. */
  #writeBytes = 0;
  #isWaiting = false;

  protected abstract runHandler(): void;

  override onData(bytes: Uint8Array, endStream: boolean): void {
    if (bytes.length > 0) {
      this.stream.consumed(bytes.length);
      if (!this.#handled && !this.finished) this.#take(bytes);
    }
    if (endStream) this.#checkComplete();
  }

  override onEnd(): void {
    this.#checkComplete();
  }

  onWriteTurn(): void {
    if (this.finished) return;
    this.#isWaiting = false;
    this.stream.consumed(withheldBytes(this.message));
    this.#enter(this.message);
  }

  protected override finish(status: GrpcStatusCode): void {
    if (this.#upload !== undefined) this.host.uploads.close(this.#upload);
    if (this.#writeBytes > 0) this.host.writes.leave(this.#writeBytes);
    // A call that ends while it waits stays in the gate's queue until its turn.
    if (this.#isWaiting) this.message = EMPTY_BYTES;
    super.finish(status);
  }

  #take(bytes: Uint8Array): void {
    if (this.reader === undefined && isWholeMessage(bytes)) this.#takeWhole(bytes);
    else this.#gather(bytes);
  }

  #takeWhole(bytes: Uint8Array): void {
    const sizeBytes = bytes.length - MESSAGE_PREFIX_BYTES;
    if (sizeBytes > this.host.messageBytesMax) {
      this.failTooLarge(sizeBytes);
      return;
    }
    this.countReceived(sizeBytes);
    this.#run(bytes.subarray(MESSAGE_PREFIX_BYTES));
  }

  #gather(bytes: Uint8Array): void {
    if (this.reader === undefined) this.reader = this.newReader();
    const reader = this.reader;
    const step = reader.next(bytes, 0);
    if (step === 'incomplete') {
      this.holdBody(reader.heldBytes);
      if (!this.finished && reader.isInBody) this.#pace(reader.lengthBytes);
      return;
    }
    if (this.#isArriving) this.stream.endMessage();
    if (this.#upload !== undefined) this.host.uploads.arrived(this.#upload);
    if (step === 'tooLarge') {
      this.failTooLarge(reader.lengthBytes);
      return;
    }
    if (reader.flag === 0) {
      this.#open(reader);
      return;
    }
    this.#handled = true;
    // The frame's bytes are borrowed.
    reader.message = new Uint8Array(reader.message);
    this.holdBody(reader.message.length);
    this.#openLater();
  }

  /** Holds back the rest of a large request until there is memory for it. */
  #pace(lengthBytes: number): void {
    if (this.#upload !== undefined) this.#upload.idleTicks = 0;
    if (this.#isArriving) return;
    this.#isArriving = true;
    const { host, stream } = this;
    const sizeBytes = MESSAGE_PREFIX_BYTES + lengthBytes;
    if (!stream.beginMessage(sizeBytes)) return;
    const open = (): void => stream.growWindow(sizeBytes);
    this.#upload = host.uploads.open(host, this.body?.owner, sizeBytes, open);
  }

  /** A call that ends meanwhile drops its reader, and the queue must not keep it. */
  #openLater(): void {
    const open = (): number => (this.reader === undefined ? 0 : this.#open(this.reader));
    this.host.compressed.add(open, this.body?.owner);
  }

  /** Returns the uncompressed size. A refused message is charged the maximum. */
  #open(reader: MessageReader): number {
    const message = this.openRead(reader);
    if (message === undefined) return this.host.messageBytesMax;
    this.#run(message);
    return message.length;
  }

  #run(message: Uint8Array): void {
    this.#handled = true;
    this.reader = undefined;
    if (message.length < GATED_WRITE_BYTES_MIN || !this.entry.isWrite) this.#handle(message);
    else if (this.host.writes.isOpen) this.#enter(message);
    else this.#wait(message);
  }

  #wait(message: Uint8Array): void {
    this.#isWaiting = true;
    // The bytes may be borrowed.
    noteBuffers(message.length);
    this.message = new Uint8Array(message);
    this.holdBody(message.length);
    if (this.finished) return;
    this.stream.withhold(withheldBytes(message));
    this.host.writes.wait(this.body?.owner, this);
  }

  #enter(message: Uint8Array): void {
    this.#writeBytes = message.length;
    this.host.writes.enter(message.length);
    this.#handle(message);
  }

  #handle(message: Uint8Array): void {
    if (this.#upload !== undefined) this.host.uploads.close(this.#upload);
    this.body?.resize(0);
    this.message = message;
    try {
      if (this.host.admit(this.asCall())) this.runHandler();
    } catch (error) {
      this.failFrom(error);
    }
    // Clear the view, so that a handler that kept the call cannot see another request's bytes.
    this.message = EMPTY_BYTES;
  }

  // etcd: grpc-go ends a unary call without a message with these texts (server.go processUnaryRPC).
  #checkComplete(): void {
    if (this.#handled || this.finished) return;
    const text =
      this.reader === undefined || this.reader.atBoundary
        ? 'cardinality violation: received no request message from non-client-streaming RPC'
        : 'unexpected EOF';
    this.fail(GrpcStatus.internal, text);
  }
}

/** The upload gate limits what a connection sends beyond the first window of each request. */
function withheldBytes(message: Uint8Array): number {
  return Math.min(message.length, FIRST_WINDOW_BYTES);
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
  /** Bytes read so far for the response, as charged to the connection's budget. */
  gatheredBytes = 0;

  mayGrow(gatheredBytes: number): boolean {
    return this.host.budget.mayGrow(this, gatheredBytes);
  }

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
    const headers = this.responseHeaders();
    this.stream.sendUnary(headers, prefixOf(bytes.length), bytes, OK_TRAILERS);
    this.#end();
  }

  /**
   * Hands the response to the connection, which pulls the pieces and drops it if the client does
   * not read.
   */
  protected override sendPieces(pieces: Iterator<Uint8Array, void>, sizeBytes: number): void {
    this.countSent(sizeBytes);
    const headers = this.responseHeaders();
    this.stream.sendFrom(headers, prefixOf(sizeBytes), pieces, sizeBytes, OK_TRAILERS);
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

  protected override finish(status: GrpcStatusCode): void {
    if (this.gatheredBytes > 0) this.host.budget.settle(this);
    super.finish(status);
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
