// A gRPC client on a simulated socket, which reads and sends at the rates that the test sets. It
// obeys flow control, and keeps nothing of a response but its size and status.

import { EventEmitter } from 'node:events';
import { FrameReader } from '../../../server/http2/frame-reader.ts';
import { CLIENT_PREFACE, Flag, FrameType, readUint32 } from '../../../server/http2/frames.ts';
import { HpackDecoder } from '../../../server/http2/hpack-decoder.ts';
import { HpackEncoder } from '../../../server/http2/hpack-encoder.ts';
import { SettingId } from '../../../server/http2/settings.ts';
import { framed } from '../../support/paced-call.ts';
import { frame, setting, uint32 } from '../http2/peer.ts';

const SOCKET_BYTES = 128 * 1024;
/** The buffers of both kernels. */
const KERNEL_BYTES = 256 * 1024;
const FIRST_WINDOW_BYTES = 65_535;
const FRAME_BYTES = 16_384;

/** What H2Connection uses of a socket. */
export class SimSocket extends EventEmitter {
  destroyed = false;
  writable = true;
  isPaused = false;
  #parts: Buffer[] = [];
  #unreadBytes = 0;
  #needsDrain = false;

  get writableLength(): number {
    return Math.max(0, this.#unreadBytes - KERNEL_BYTES);
  }

  write(bytes: Uint8Array): boolean {
    this.#parts.push(Buffer.from(bytes));
    this.#unreadBytes += bytes.length;
    if (this.writableLength >= SOCKET_BYTES) this.#needsDrain = true;
    return this.writableLength < SOCKET_BYTES;
  }

  /** The client's side. */
  read(bytesMax: number): Buffer | undefined {
    const [first] = this.#parts;
    if (first === undefined || bytesMax < 1 || this.destroyed) return undefined;
    const part = first.subarray(0, Math.min(first.length, Math.floor(bytesMax)));
    if (part.length === first.length) this.#parts.shift();
    else this.#parts[0] = first.subarray(part.length);
    this.#unreadBytes -= part.length;
    if (this.#needsDrain && this.writableLength === 0) {
      this.#needsDrain = false;
      this.emit('drain');
    }
    return part;
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.#parts = [];
    setImmediate(() => this.emit('close'));
  }

  end(): void {
    this.destroy();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
  }

  cork(): void {}
  uncork(): void {}
}

export class SimCall {
  receivedBytes = 0;
  /** A gRPC status, or `reset`. Undefined while the call goes on. */
  status: string | undefined = undefined;
  /** Its client gives it no more window. */
  isPaused = false;
  unsent: Buffer = Buffer.alloc(0);
  sendCredit = 0;
  owedBytes = 0;
  readonly id: number;
  readonly isBidi: boolean;

  constructor(id: number, isBidi: boolean) {
    this.id = id;
    this.isBidi = isBidi;
  }

  send(message: Uint8Array): void {
    this.unsent =
      this.unsent.length === 0 ? framed(message) : Buffer.concat([this.unsent, framed(message)]);
  }
}

export class SimClient {
  readonly socket: SimSocket;
  readBytesPerMs = Number.POSITIVE_INFINITY;
  sendBytesPerMs = Number.POSITIVE_INFINITY;
  readonly #token: string;
  readonly #windowBytes: number;
  readonly #calls = new Map<number, SimCall>();
  readonly #encoder = new HpackEncoder();
  readonly #decoder = new HpackDecoder(4096, 1 << 20);
  readonly #reader: FrameReader;
  readonly #output: Uint8Array[];
  #nextId = 1;
  #streamWindow = FIRST_WINDOW_BYTES;
  #window = FIRST_WINDOW_BYTES;

  constructor(socket: SimSocket, token: string, windowBytes: number) {
    this.socket = socket;
    this.#token = token;
    this.#windowBytes = windowBytes;
    const onOversizedFrame = () => {
      throw new Error('the server sent an oversized frame');
    };
    this.#reader = new FrameReader({ onFrame: this.#onFrame, onOversizedFrame }, FRAME_BYTES);
    this.#output = [
      CLIENT_PREFACE,
      frame(FrameType.settings, 0, 0, setting(SettingId.initialWindowSize, windowBytes)),
      frame(FrameType.windowUpdate, 0, 0, uint32(1 << 30)),
    ];
    socket.once('close', () => {
      for (const call of this.#calls.values()) call.status ??= 'reset';
    });
  }

  /** `method` is like `KV/Range`. */
  call(method: string, message: Uint8Array): SimCall {
    const call = new SimCall(this.#nextId, /Watch|KeepAlive/.test(method));
    this.#nextId += 2;
    this.#calls.set(call.id, call);
    const block = this.#encoder.encode([
      [':method', 'POST'],
      [':scheme', 'http'],
      [':path', `/etcdserverpb.${method}`],
      ['content-type', 'application/grpc'],
      ...(this.#token === '' ? [] : [['token', this.#token] as const]),
    ]);
    this.#output.push(frame(FrameType.headers, Flag.endHeaders, call.id, block));
    call.send(message);
    return call;
  }

  /** Reads at most this many bytes from the socket, and returns how many it got. */
  receive(bytesMax: number): number {
    for (let readBytes = 0; ;) {
      const part = this.socket.read(bytesMax - readBytes);
      if (part === undefined) return readBytes;
      readBytes += part.length;
      this.#reader.feed(part, 0);
    }
  }

  /** Moves the bytes of this much time. */
  exchange(spanMs: number): void {
    if (this.socket.destroyed) return;
    this.receive(this.readBytesPerMs * spanMs);
    if (this.socket.isPaused || this.sendBytesPerMs === 0) return;
    let left = Math.floor(this.sendBytesPerMs * spanMs);
    for (const call of this.#calls.values()) left -= this.#sendFor(call, left);
    if (this.#output.length > 0) this.socket.emit('data', Buffer.concat(this.#output.splice(0)));
  }

  #sendFor(call: SimCall, bytesMax: number): number {
    if (!call.isPaused && 4 * call.owedBytes >= this.#windowBytes) {
      this.#output.push(frame(FrameType.windowUpdate, 0, call.id, uint32(call.owedBytes)));
      call.owedBytes = 0;
    }
    for (let sentBytes = 0; ;) {
      const windowBytes = Math.min(this.#window, this.#streamWindow + call.sendCredit);
      const size = Math.min(call.unsent.length, windowBytes, FRAME_BYTES, bytesMax - sentBytes);
      if (size <= 0) return sentBytes;
      const flags = size === call.unsent.length && !call.isBidi ? Flag.endStream : 0;
      this.#output.push(frame(FrameType.data, flags, call.id, call.unsent.subarray(0, size)));
      call.unsent = call.unsent.subarray(size);
      call.sendCredit -= size;
      this.#window -= size;
      sentBytes += size;
    }
  }

  readonly #onFrame = (type, flags, id, bytes, start, end): boolean => {
    const call = this.#calls.get(id);
    let status: string | undefined;
    if (type === FrameType.settings && flags === 0) {
      for (let at = start; at < end; at += 6) {
        if (bytes[at + 1] === SettingId.initialWindowSize)
          this.#streamWindow = readUint32(bytes, at + 2);
      }
      this.#output.push(frame(FrameType.settings, Flag.ack, 0));
    } else if (type === FrameType.windowUpdate) {
      if (id === 0) this.#window += readUint32(bytes, start);
      else if (call !== undefined) call.sendCredit += readUint32(bytes, start);
    } else if (type === FrameType.headers) {
      this.#decoder.decode(bytes, start, end);
      status = this.#decoder.entries.find(({ field }) => field[0] === 'grpc-status')?.field[1];
    } else if (type === FrameType.rstStream) {
      status = 'reset';
    } else if (type === FrameType.data && call !== undefined) {
      call.receivedBytes += end - start;
      call.owedBytes += end - start;
    }
    if (status !== undefined && this.#calls.delete(id)) call.status = status;
    return true;
  };
}
