// A bidirectional call. Delivers messages to the listener as they arrive, and buffers them while
// paused.

import { ByteQueue } from '../../../lib/base/byte-queue.ts';
import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { STREAM_WINDOW_BYTES } from '../../http2/limits.ts';
import { MESSAGE_BYTES_PER_TURN } from './limits.ts';
import { ServerCall } from './server-call.ts';
import type { BidiCall, BidiListener, BidiMethod, CancelListener, MessageGate } from './types.ts';

/** Stream messages delivered per turn: about 5 ms. One window can hold 200,000 empty messages. */
const MESSAGES_PER_TURN = 16_384;

export class BidiServerCall extends ServerCall implements BidiCall {
  override readonly kind = 'bidi' as const;
  gate: MessageGate | undefined = undefined;
  watches: BidiCall['watches'] = undefined;
  #listener: BidiListener | undefined = undefined;
  #paused = false;
  #delivering = false;
  /** Uncompressed bytes delivered in the current batch. */
  #deliveredBytes = 0;
  /** Bytes received while paused. At most one receive window, since the window is not released. */
  readonly #held: ByteQueue = new ByteQueue();
  #halfClosed = false;
  #halfCloseTold = false;

  /** Runs the interceptor and the handler; once, before any event. */
  start(): void {
    this.stream.growWindow(STREAM_WINDOW_BYTES);
    try {
      // The session creates this class only for bidi methods.
      if (this.server.admit(this)) this.#listener = (this.entry.method as BidiMethod).open(this);
    } catch (error) {
      this.failFrom(error);
    }
  }

  get isHalfClosed(): boolean {
    return this.#halfClosed;
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#deliverHeld();
  }

  onTurn(): void {
    this.#deliverHeld();
  }

  override onData(bytes: Uint8Array, endStream: boolean): void {
    if (bytes.length > 0) {
      if (this.#paused || this.#held.sizeBytes > 0) this.#hold(bytes);
      else this.#receive(bytes);
      this.#countBody();
    }
    if (endStream) this.#halfClose();
  }

  override onEnd(): void {
    this.#halfClose();
  }

  override onDrain(): void {
    if (!this.finished && !this.goesOn()) this.#listener?.onDrain(this);
  }

  override asCall(): BidiCall {
    return this;
  }

  protected override finish(status: GrpcStatusCode): void {
    // The engine releases a closed stream's window itself.
    this.#held.clear();
    super.finish(status);
  }

  protected override listenerOf(): CancelListener | undefined {
    return this.#listener;
  }

  #hold(bytes: Uint8Array): void {
    if (this.finished) this.stream.consumed(bytes.length);
    else this.#held.push(bytes);
  }

  #countBody(): void {
    const sizeBytes = this.#held.sizeBytes + (this.reader?.heldBytes ?? 0);
    if (sizeBytes === 0) this.upload?.release();
    else if (!this.finished) this.openUpload().hold(sizeBytes);
  }

  #halfClose(): void {
    this.#halfClosed = true;
    this.#tellHalfClose();
  }

  #tellHalfClose(): void {
    if (!this.#halfClosed || this.#halfCloseTold || this.#paused || this.#held.sizeBytes > 0)
      return;
    this.#halfCloseTold = true;
    if (this.finished) return;
    if (this.reader !== undefined && !this.reader.atBoundary) {
      this.fail(GrpcStatus.internal, 'unexpected EOF');
      return;
    }
    try {
      this.#listener?.onHalfClosed(this);
    } catch (error) {
      this.failFrom(error);
    }
  }

  #deliverHeld(): void {
    if (this.#paused || this.#delivering) return;
    if (this.#held.sizeBytes > 0) {
      this.#held.drop(this.#deliver(this.#held.view()));
      this.#countBody();
      this.#deliverLater();
    }
    this.#tellHalfClose();
  }

  #deliverLater(): void {
    if (this.#held.sizeBytes === 0 || this.#paused) return;
    if (this.gate?.isOpen === false) this.gate.wait(this);
    else setImmediate(() => this.#deliverHeld());
  }

  /** Delivers newly received bytes, and buffers any left by a pause or the per-turn limit. */
  #receive(bytes: Uint8Array): void {
    const readBytes = this.#deliver(bytes);
    if (readBytes === bytes.length) return;
    this.#held.push(bytes.subarray(readBytes));
    this.#deliverLater();
  }

  /**
   * Delivers messages up to the per-turn limit, since a few bytes can hold many messages or large
   * compressed ones. Returns the bytes consumed, or all if the call has ended, and releases their
   * window.
   */
  #deliver(bytes: Uint8Array): number {
    this.#deliveredBytes = 0;
    this.#delivering = true;
    let at = 0;
    try {
      for (let count = 0; at < bytes.length && count < MESSAGES_PER_TURN; count++) {
        if (this.finished || this.#paused || this.#deliveredBytes >= MESSAGE_BYTES_PER_TURN) break;
        if (this.gate?.isOpen === false) break;
        at = this.#deliverOne(bytes, at);
      }
    } catch (error) {
      this.failFrom(error);
    }
    this.#delivering = false;
    if (this.finished) at = bytes.length;
    if (at > 0) this.stream.consumed(at);
    return at;
  }

  #deliverOne(bytes: Uint8Array, from: number): number {
    if (this.reader === undefined) this.reader = this.newReader();
    const reader = this.reader;
    const step = reader.next(bytes, from);
    if (step === 'incomplete') return bytes.length;
    if (step === 'tooLarge') {
      this.failTooLarge(reader.lengthBytes);
      return bytes.length;
    }
    const next = reader.offset;
    const message = this.openRead(reader);
    if (message === undefined) return next;
    this.#deliveredBytes += message.length;
    this.#listener?.onMessage(this, message);
    return next;
  }
}
