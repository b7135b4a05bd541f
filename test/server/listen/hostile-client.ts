// A client of one HTTP/2 connection that breaks no rule and means harm: it opens as many
// streams as it may, reads nothing, and measures what its frames cost the server. No socket in
// between: a turn is what one read brings, handled and answered, and its price is processor time,
// which a busy machine does not change.

import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { concatBytes } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { CLIENT_PREFACE, Flag, FrameType } from '../../../server/http2/frames.ts';
import { HpackEncoder } from '../../../server/http2/hpack-encoder.ts';
import type { HeaderField } from '../../../server/http2/types.ts';
import { H2Connection } from '../../../server/listen/h2-connection.ts';
import { SOCKET_BUFFER_BYTES } from '../../../server/listen/limits.ts';
import { SocketPump } from '../../../server/listen/socket-pump.ts';
import { GrpcServer } from '../../../server/rpc/grpc/grpc-server.ts';
import type { BidiCall } from '../../../server/rpc/grpc/types.ts';
import { threadTimeMs } from '../../support/thread-time.ts';
import { frame, setting } from '../http2/peer.ts';
import { BYTES } from '../rpc/grpc/grpc-harness.ts';
import { TELLING_HANDLER } from './listen-harness.ts';

/** What node reads from a socket at once, at most. */
const READ_BYTES = 65_536;

/** A socket that takes a buffer full in each turn. */
class FakeSocket extends EventEmitter {
  readonly writable = true;
  destroyed = false;
  ended = false;
  #roomBytes = SOCKET_BUFFER_BYTES;

  write(bytes: Uint8Array): boolean {
    this.#roomBytes -= bytes.length;
    return this.#roomBytes > 0;
  }

  /** The next turn: the peer's kernel has taken everything. */
  drained(): void {
    const wasFull = this.#roomBytes <= 0;
    this.#roomBytes = SOCKET_BUFFER_BYTES;
    if (wasFull) this.emit('drain');
  }

  end(): void {
    this.ended = true;
  }

  destroy(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.emit('close');
  }

  cork(): void {}
  uncork(): void {}
  pause(): void {}
  resume(): void {}
}

export class HostileClient {
  nowMs = 1000;
  readonly #encoder: HpackEncoder = new HpackEncoder();
  readonly #pump: SocketPump = new SocketPump();
  readonly #socket: FakeSocket = new FakeSocket();
  readonly #server: GrpcServer;
  readonly #connection: H2Connection;
  /** Bidirectional calls as the service has them. */
  readonly calls: BidiCall[] = [];
  #nextId = 1;
  /** Processor time of the dearest turn so far. */
  turnMs = 0;

  constructor() {
    const clock = { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs };
    this.#server = this.#createServer(clock);
    const context = {
      handlers: { grpc: this.#server, http: TELLING_HANDLER },
      logger: SILENT_LOGGER,
      clock,
      pump: this.#pump,
      pools: this.#server.memory,
      httpBodyBytesMax: 4 << 20,
    };
    const peer = { remoteAddress: '127.0.0.1:1', secure: false, commonName: '' };
    // Of a socket, the connection uses what the fake one has.
    const socket = this.#socket as unknown as Socket;
    this.#connection = new H2Connection(context, this.#server, socket, peer);
    const opening = frame(FrameType.settings, 0, 0, setting(4, 0));
    this.#connection.receiveFirst(Buffer.from(concatBytes([CLIENT_PREFACE, opening])));
  }

  get isClosed(): boolean {
    return this.#socket.ended;
  }

  /** The next stream gets this id. */
  skipTo(id: number): void {
    this.#nextId = id;
  }

  /** The bytes that open a stream. */
  request(path: string, fields: readonly HeaderField[] = []): Uint8Array {
    const id = this.#nextId;
    this.#nextId += 2;
    const block = this.#encoder.encode([
      [':method', 'POST'],
      [':scheme', 'http'],
      [':path', path],
      [':authority', 'localhost'],
      ...fields,
    ]);
    return frame(FrameType.headers, Flag.endHeaders, id, block);
  }

  /** Opens streams of one method, with a message of no bytes on each. */
  open(count: number, path: string, fields: readonly HeaderField[] = []): void {
    for (let i = 0; i < count; i++) {
      const id = this.#nextId;
      const grpc: HeaderField = ['content-type', 'application/grpc'];
      const head = this.request(path, [grpc, ...fields]);
      this.#receive(concatBytes([head, frame(FrameType.data, 0, id, new Uint8Array(5))]));
    }
    this.#finishTurn();
  }

  /** One turn in which the server reads as many of these frames as one read brings. */
  flood(make: () => Uint8Array): void {
    const frames: Uint8Array[] = [];
    for (let sizeBytes = 0; sizeBytes < READ_BYTES;) {
      const next = make();
      frames.push(next);
      sizeBytes += next.length;
    }
    const bytes = concatBytes(frames);
    this.measure(() => this.#receive(bytes));
  }

  /** One turn in which the server does something. */
  measure(act: () => void): void {
    const beforeMs = threadTimeMs();
    act();
    this.#finishTurn();
    this.turnMs = Math.max(this.turnMs, threadTimeMs() - beforeMs);
  }

  /** Time passes, and the server looks at its deadlines. */
  pass(spanMs: number): void {
    this.nowMs += spanMs;
    this.#server.tick();
  }

  /** The connection is cut. */
  cut(): void {
    this.#socket.destroy();
  }

  #receive(bytes: Uint8Array): void {
    if (!this.#socket.ended) this.#connection.receiveFirst(Buffer.from(bytes));
  }

  #finishTurn(): void {
    this.#pump.flushNow();
    this.#socket.drained();
  }

  #createServer(clock: { wallMs(): number; monotonicMs(): number }): GrpcServer {
    const server = new GrpcServer({ clock });
    server.register({
      '/test.Hostile/Answer': {
        kind: 'unary',
        handle: (call) => call.respond(BYTES, new Uint8Array(100)),
      },
      '/test.Hostile/Never': { kind: 'unary', handle: () => undefined },
      '/test.Hostile/Pause': {
        kind: 'bidi',
        open: (call) => {
          this.calls.push(call);
          let isFirst = true;
          return {
            onMessage: () => {
              if (isFirst) call.pause();
              isFirst = false;
            },
            onHalfClosed: () => undefined,
            onCancelled: () => undefined,
            onDrain: () => undefined,
          };
        },
      },
    });
    return server;
  }
}
