// The server side of a connection: its phases, connection-level frames, budgets and shutdown.
// StreamTable handles streams and Sender handles output. Every close passes through #end, so a
// connection is always in one of these states:
//
//   preface --24 bytes--> first SETTINGS -> open -----goAway-----> announced
//      |                        |            |                        |  ping answered, or 5 ticks
//      |                        |            |                        v
//      |                        |            |                     draining --last stream--> closed
//      +------------------------+------------+-- error, goAwayNow, disconnected -> closed
//
// Section numbers on the handlers refer to RFC 9113.

import { Budget } from './budget.ts';
import { FrameReader, type FrameSink } from './frame-reader.ts';
import {
  CLIENT_PREFACE,
  DEFAULT_WINDOW_BYTES,
  Flag,
  FrameType,
  readUint32,
  STREAM_ID_MAX,
  writeUint32,
} from './frames.ts';
import * as limits from './limits.ts';
import { Sender, type SenderOwner } from './sender.ts';
import { PeerSettings, SettingId } from './settings.ts';
import type { Stream } from './stream.ts';
import { type ConnectionCore, StreamTable, type StreamTableOptions } from './stream-table.ts';
import { type ConnectionEvents, type ConnectionOptions, ErrorCode } from './types.ts';

const Phase = {
  preface: 0,
  firstSettings: 1,
  open: 2,
  /**
   * GOAWAY with the highest id is sent: new streams are still served until the peer has seen it.
   */
  announced: 3,
  /** GOAWAY with the last id is sent: the connection ends with its last stream. */
  draining: 4,
  closed: 5,
} as const;

/** The second half of a PING payload gives its purpose. The first half is a counter. */
const PingPurpose = { alive: 1, drain: 2 } as const;

export class ServerConnection implements FrameSink, SenderOwner, ConnectionCore {
  readonly #events: ConnectionEvents;
  readonly #options: StreamTableOptions;
  readonly #sender: Sender;
  readonly #reader: FrameReader;
  readonly #peer: PeerSettings = new PeerSettings();
  readonly #streams: StreamTable;
  readonly #controlBudget: Budget = new Budget(limits.CONTROL_BUDGET);
  readonly #resetBudget: Budget = new Budget(limits.RESET_BUDGET);
  readonly #cancelBudget: Budget = new Budget(limits.CANCEL_BUDGET);
  #phase: number = Phase.preface;
  #prefaceBytes = 0;
  #controlQueued = 0;
  #earnedFrameCount = 0;
  #pingCount = 0;
  #tickCount = 0;
  #announcedTick = 0;

  constructor(events: ConnectionEvents, options: ConnectionOptions = {}) {
    this.#events = events;
    const windowBytes = options.connectionWindowBytes ?? limits.CONNECTION_WINDOW_BYTES;
    this.#options = {
      concurrentStreamsMax: options.concurrentStreamsMax ?? limits.CONCURRENT_STREAMS_MAX,
      streamWindowBytes: options.streamWindowBytes ?? limits.STREAM_WINDOW_BYTES,
      connectionWindowBytes: Math.max(windowBytes, DEFAULT_WINDOW_BYTES),
      headerListBytesMax: options.headerListBytesMax ?? limits.HEADER_LIST_BYTES_MAX,
      spread: options.spread,
    };
    const queuedBytesMax = options.queuedBytesMax ?? limits.CONNECTION_QUEUE_BYTES_MAX;
    this.#sender = new Sender(this, queuedBytesMax, options.responses);
    this.#reader = new FrameReader(this, limits.RECEIVED_PAYLOAD_BYTES_MAX);
    this.#streams = new StreamTable(this, this.#sender, events, this.#options);
  }

  /** Requests in flight. */
  get activeStreams(): number {
    return this.#streams.count;
  }

  /** True after `onClose` or `disconnected`. No further events are emitted. */
  get closed(): boolean {
    return this.#phase === Phase.closed;
  }

  /**
   * Bytes framed and not taken. The socket side stops reading while it is above OUTPUT_HIGH_BYTES.
   */
  get outputBytes(): number {
    return this.#sender.frames.output.pendingBytes;
  }

  /** Body bytes of all streams that wait for windows or for the socket. */
  get queuedBytes(): number {
    return this.#sender.queuedBytes;
  }

  /** HEADERS and DATA frames sent so far: keepalive enforcement forgives pings between them. */
  get responseFrameCount(): number {
    return this.#sender.responseFrameCount;
  }

  /**
   * Consumes socket bytes, split at any point, starting with the client preface. They are not
   * retained.
   */
  receive(chunk: Uint8Array): void {
    let at = 0;
    if (this.#phase === Phase.preface) {
      at = this.#receivePreface(chunk);
      if (at < 0) return;
    }
    if (this.#phase !== Phase.closed) this.#reader.feed(chunk, at);
  }

  /**
   * How long to leave the socket unread after `receive`; usually 0. The calls that timed out while
   * this process stood still look like a flood, so cancellations never close a connection.
   */
  takePauseMs(): number {
    const { debt } = this.#cancelBudget;
    if (debt < limits.PAUSED_CANCELS_MIN) return 0;
    this.#cancelBudget.earn(debt);
    return debt * limits.CANCEL_PAUSE_MS;
  }

  /**
   * The next bytes for the socket, unchanged until `outputWritten`; undefined when there are
   * none.
   */
  takeOutput(): Uint8Array | undefined {
    const bytes = this.#sender.take();
    // The peer is reading, although a long download may never leave the output empty.
    this.#controlQueued = 0;
    return bytes;
  }

  /** The socket has written all that was taken, so the engine may use that memory again. */
  outputWritten(): void {
    this.#sender.frames.output.reuse();
  }

  /**
   * Asks the peer to open no more streams, serves requests in flight and closes after the last.
   */
  goAway(): void {
    if (this.#phase >= Phase.announced) return;
    if (this.#phase !== Phase.open) {
      this.#end(ErrorCode.noError, 'closed before it was used', true);
      return;
    }
    this.#phase = Phase.announced;
    this.#announcedTick = this.#tickCount;
    this.#sender.frames.goAway(STREAM_ID_MAX, ErrorCode.noError, '');
    this.#sendPing(PingPurpose.drain);
  }

  /** Closes now with GOAWAY: open streams are aborted, `onClose` is called. */
  goAwayNow(errorCode: number, debugText: string): void {
    this.#end(errorCode, debugText, true);
  }

  /** Sends a keepalive ping. `onPingAck` reports the response. */
  ping(): void {
    if (this.#phase !== Phase.closed) this.#sendPing(PingPurpose.alive);
  }

  /** The socket is gone: open streams are aborted with CANCEL, `onClose` is not called. */
  disconnected(): void {
    this.#end(ErrorCode.cancel, 'the socket is gone', false);
  }

  /** Call about once a second. Refills the budgets and ends a drain that is not answered. */
  tick(): void {
    this.#tickCount++;
    this.#cancelBudget.earn(limits.CANCEL_EARNED_PER_TICK);
    this.#controlBudget.earn(limits.CONTROL_EARNED_PER_TICK);
    this.#resetBudget.earn(limits.RESET_EARNED_PER_TICK);
    if (
      this.#phase === Phase.announced &&
      this.#tickCount - this.#announcedTick >= limits.DRAIN_TICKS_MAX
    ) {
      this.#drain();
    }
    const { output } = this.#sender.frames;
    if (this.#streams.count === 0 || output.slab.length > limits.SLAB_BYTES_KEPT) output.trim();
  }

  // Callbacks for FrameReader, Sender and StreamTable only.

  onFrame(
    type: number,
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    if (this.#phase === Phase.firstSettings) {
      if (type !== FrameType.settings || (flags & Flag.ack) !== 0) {
        return this.fail(ErrorCode.protocolError, 'the first frame is not SETTINGS');
      }
      this.#phase = Phase.open;
    }
    if (this.#streams.isInBlock && type !== FrameType.continuation) {
      return this.fail(ErrorCode.protocolError, 'a frame inside a header block');
    }
    switch (type) {
      case FrameType.data:
        return this.#streams.onData(flags, streamId, bytes, start, end);
      case FrameType.headers:
        return this.#streams.onHeaders(flags, streamId, bytes, start, end);
      case FrameType.windowUpdate:
        return this.#streams.onWindowUpdate(streamId, bytes, start, end);
      case FrameType.ping:
        return this.#onPing(flags, streamId, bytes, start, end);
      case FrameType.rstStream:
        return this.#streams.onRstStream(streamId, bytes, start, end);
      case FrameType.settings:
        return this.#onSettings(flags, streamId, bytes, start, end);
      case FrameType.continuation:
        return this.#streams.onContinuation(flags, streamId, bytes, start, end);
      case FrameType.priority:
        return this.#streams.onPriority(streamId, end - start);
      case FrameType.goAway:
        return this.#onGoAway(streamId, bytes, start, end);
      case FrameType.pushPromise:
        return this.fail(ErrorCode.protocolError, 'PUSH_PROMISE from a client');
      default:
        // 5.5: frames of unknown types are ignored.
        return this.spendControl(1);
    }
  }

  onOversizedFrame(type: number, payloadBytes: number): void {
    this.fail(ErrorCode.frameSizeError, `frame of type ${type} with ${payloadBytes} bytes`);
  }

  onLocalEnd(stream: Stream): void {
    this.#streams.onLocalEnd(stream);
  }

  onCanceled(): void {
    this.#cancelBudget.spend(1);
  }

  onCompleted(): void {
    this.#resetBudget.earn(1);
  }

  onIdle(): void {
    if (this.#phase === Phase.draining) this.#end(ErrorCode.noError, 'drained', false, true);
  }

  onOutputReady(): void {
    this.#events.onOutput();
  }

  onOutputOverflow(reason: string): void {
    this.fail(ErrorCode.enhanceYourCalm, reason);
  }

  onExcess(stream: Stream, reason: string, isHoarding: boolean): void {
    this.#events.onDropped?.(stream.id, reason, stream.queuedBytes);
    this.#streams.drop(stream);
    if (isHoarding) this.spendReset(limits.HOARDED_RESPONSE_PRICE);
  }

  /** Returns the offset of the chunk's first frame, or -1 if there is none yet. Section 3.4. */
  #receivePreface(chunk: Uint8Array): number {
    let at = 0;
    while (at < chunk.length && this.#prefaceBytes < CLIENT_PREFACE.length) {
      if (chunk[at] !== CLIENT_PREFACE[this.#prefaceBytes]) {
        this.fail(ErrorCode.protocolError, 'not an HTTP/2 preface');
        return -1;
      }
      at++;
      this.#prefaceBytes++;
    }
    if (this.#prefaceBytes < CLIENT_PREFACE.length) return -1;
    this.#phase = Phase.firstSettings;
    const settings: [number, number][] = [
      [SettingId.initialWindowSize, this.#options.streamWindowBytes],
      [SettingId.maxHeaderListSize, this.#options.headerListBytesMax],
      [SettingId.maxConcurrentStreams, this.#options.concurrentStreamsMax],
    ];
    this.#sender.frames.settings(settings);
    const increment = this.#options.connectionWindowBytes - DEFAULT_WINDOW_BYTES;
    if (increment > 0) this.#sender.frames.windowUpdate(0, increment);
    this.#sender.wrote();
    return at;
  }

  /** 6.5 */
  #onSettings(
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    if (streamId !== 0) return this.fail(ErrorCode.protocolError, 'SETTINGS on a stream');
    if ((flags & Flag.ack) !== 0) {
      if (end !== start) return this.fail(ErrorCode.frameSizeError, 'SETTINGS ack with payload');
      return this.spendControl(1);
    }
    const peer = this.#peer;
    const code = peer.apply(bytes, start, end);
    if (code !== ErrorCode.noError) return this.fail(code, 'illegal SETTINGS');
    this.#sender.applySettings(peer.headerTableBytes, peer.payloadBytesMax);
    this.#sender.frames.settingsAck();
    return this.wroteControl() && this.#streams.setInitialSendWindow(peer.initialWindowBytes);
  }

  /** 6.7 */
  #onPing(flags: number, streamId: number, bytes: Uint8Array, start: number, end: number): boolean {
    if (end - start !== 8) return this.fail(ErrorCode.frameSizeError, 'PING of a wrong size');
    if (streamId !== 0) return this.fail(ErrorCode.protocolError, 'PING on a stream');
    if (!this.spendControl(1)) return false;
    if ((flags & Flag.ack) !== 0) {
      this.#onPingAck(readUint32(bytes, start + 4));
      return this.#phase !== Phase.closed;
    }
    this.#sender.frames.ping(Flag.ack, bytes, start);
    if (!this.wroteControl()) return false;
    this.#events.onPing?.();
    return this.#phase !== Phase.closed;
  }

  #onPingAck(purpose: number): void {
    if (purpose === PingPurpose.drain && this.#phase === Phase.announced) this.#drain();
    else if (purpose === PingPurpose.alive) this.#events.onPingAck?.();
  }

  /**
   * 6.8: after a GOAWAY without an error, open streams finish normally. After one with an error the
   * client must close the connection. Some do not (Node's, after an undecodable header block),
   * which would leak their watches, so we close it.
   */
  #onGoAway(streamId: number, bytes: Uint8Array, start: number, end: number): boolean {
    if (streamId !== 0) return this.fail(ErrorCode.protocolError, 'GOAWAY on a stream');
    if (end - start < 8) return this.fail(ErrorCode.frameSizeError, 'GOAWAY cut short');
    const code = readUint32(bytes, start + 4);
    if (code === ErrorCode.noError) return this.spendControl(1);
    this.#end(ErrorCode.cancel, `the client ended it with error ${code}`, false, true);
    return false;
  }

  #sendPing(purpose: number): void {
    this.#pingCount++;
    const payload = new Uint8Array(8);
    writeUint32(payload, writeUint32(payload, 0, this.#pingCount), purpose);
    this.#sender.frames.ping(Flag.none, payload, 0);
    this.#sender.wrote();
  }

  /** Counts a control frame written in reply to the peer. Returns false if too many are unread. */
  wroteControl(): boolean {
    this.#controlQueued++;
    this.#sender.wrote();
    if (this.#controlQueued <= limits.CONTROL_FRAMES_QUEUED_MAX) {
      return this.#phase !== Phase.closed;
    }
    return this.fail(ErrorCode.enhanceYourCalm, 'answers are not read');
  }

  /** Charges for a frame that serves no request; false when the allowance is used up. */
  spendControl(price: number): boolean {
    const frameCount = this.#sender.servingFrameCount;
    const earned = (frameCount - this.#earnedFrameCount) * limits.CONTROL_EARNED_PER_FRAME;
    this.#earnedFrameCount = frameCount;
    if (earned > 0) this.#controlBudget.earn(earned);
    if (this.#controlBudget.spend(price)) return this.#phase !== Phase.closed;
    return this.fail(ErrorCode.enhanceYourCalm, 'too many control frames');
  }

  spendReset(price = 1): boolean {
    if (this.#resetBudget.spend(price)) return true;
    return this.fail(ErrorCode.enhanceYourCalm, 'too many streams reset');
  }

  /** The second step of a graceful shutdown, which fixes the last stream ID to serve. */
  #drain(): void {
    this.#phase = Phase.draining;
    this.#streams.stopServing();
    this.#sender.frames.goAway(this.#streams.lastServedStreamId, ErrorCode.noError, '');
    this.#sender.wrote();
    if (this.#streams.count === 0) this.#end(ErrorCode.noError, 'drained', false, true);
  }

  fail(errorCode: number, reason: string): false {
    this.#end(errorCode, reason, true);
    return false;
  }

  /** The only way to close: optionally sends GOAWAY, aborts open streams and notifies the owner. */
  #end(errorCode: number, reason: string, saysGoAway: boolean, tells: boolean = saysGoAway): void {
    if (this.#phase === Phase.closed) return;
    this.#phase = Phase.closed;
    if (saysGoAway) {
      this.#sender.frames.goAway(this.#streams.lastServedStreamId, errorCode, reason);
      this.#sender.wrote();
    }
    this.#sender.close();
    this.#streams.abortAll(errorCode);
    if (tells) this.#events.onClose(errorCode, reason);
  }
}
