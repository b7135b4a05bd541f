// Connects a socket to the HTTP/2 engine. Routes gRPC requests to the gRPC session and others to
// the HTTP handler, writes output with backpressure, and closes gracefully.

import { randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import { Hold, type Holder } from '../../lib/base/memory-pool.ts';
import { SPREAD } from '../../lib/base/number-map.ts';
import { clearTimeout, setTimeout } from '../../lib/process/real-timers.ts';
import { ServerConnection } from '../http2/connection.ts';
import { OUTPUT_HIGH_BYTES } from '../http2/limits.ts';
import {
  type ConnectionEvents,
  ErrorCode,
  type HeaderField,
  type RequestHead,
  type ServerStream,
  type StreamEvents,
} from '../http2/types.ts';
import type { GrpcServer } from '../rpc/grpc/grpc-server.ts';
import type { GrpcSession } from '../rpc/grpc/grpc-session.ts';
import type { CallClient } from '../rpc/grpc/host.ts';
import type { ConnectionContext, PeerIdentity } from './connection-context.ts';
import { H2HttpExchange } from './h2-http-exchange.ts';
import { KERNEL_UNSENT_BYTES, SOCKET_BUFFER_BYTES } from './limits.ts';
import type { PumpedConnection } from './socket-pump.ts';
import type { ServedConnection } from './types.ts';

/**
 * Delay before destroying a closing connection, whose peer may still send and must not get a TCP
 * reset. The same as in grpc-go.
 */
const LINGER_MS = 1_000;

/** A piece of output this large is written alone, because node:tls copies a vectored write. */
const LONE_WRITE_BYTES_MIN = 96 * 1024;

/** Near enough to the constant to spread consecutive ids as well. */
const SECRET_SPREAD: number = SPREAD + 2 * randomInt(1 << 20);

export class H2Connection implements ConnectionEvents, PumpedConnection, ServedConnection, Holder {
  readonly #context: ConnectionContext;
  readonly #socket: Socket;
  readonly #identity: PeerIdentity;
  readonly #engine: ServerConnection;
  readonly #session: GrpcSession;
  /** The memory of the unsent bytes while the socket is full. */
  readonly #unsent: Hold;
  /** The last classified head. Repeated heads are the same object. */
  #lastHead: RequestHead | undefined = undefined;
  #lastIsGrpc = false;
  /**
   * This connection in the memory pools. While `isBlocked`, the socket's buffer is above its mark,
   * and nothing is taken from the engine until it drains.
   */
  readonly #client: CallClient & { isBlocked: boolean } = {
    owner: undefined,
    isBlocked: false,
    onPostponed: undefined,
  };
  #heldBack = false;
  /** The socket is left unread for a moment, because of many cancellations. */
  #isPaused = false;
  #flushing = false;
  #closing = false;

  constructor(
    context: ConnectionContext,
    grpc: GrpcServer,
    socket: Socket,
    identity: PeerIdentity,
  ) {
    this.#context = context;
    this.#socket = socket;
    this.#identity = identity;
    const responses = { pool: grpc.memory.responses, client: this.#client };
    this.#unsent = new Hold(responses.pool, responses.client, this);
    this.#engine = new ServerConnection(this, {
      ...grpc.connectionOptions,
      responses,
      spread: SECRET_SPREAD,
    });
    this.#session = grpc.openSession(identity, this.#engine, responses.client);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('drain', () => {
      this.#client.isBlocked = false;
      this.#unsent.resize(0);
      context.pump.resume(this);
    });
    socket.on('close', () => {
      this.#unsent.resize(0);
      this.#engine.disconnected();
      this.#session.close();
    });
  }

  /** The bytes the sniffer has already read. */
  receiveFirst(chunk: Buffer): void {
    this.#receive(chunk);
  }

  /** Announces the end; the connection closes once its streams are done. */
  drain(): void {
    this.#engine.goAway();
  }

  /** Once a second. */
  tick(): void {
    this.#engine.tick();
  }

  /** Always 0: a socket shows progress by draining, which releases the hold. */
  takeMovedBytes(): number {
    return 0;
  }

  /** Closes the connection without a GOAWAY, which a stalled client would not read. */
  onEvict(): void {
    this.#context.logger.warn('closed a client connection', {
      'remote-addr': this.#identity.remoteAddress,
      reason: 'the client stopped reading',
    });
    this.#socket.destroy();
    this.#unsent.resize(0);
    this.#engine.disconnected();
  }

  onRequest(stream: ServerStream, head: RequestHead, endStream: boolean): StreamEvents {
    if (head !== this.#lastHead) {
      this.#lastHead = head;
      this.#lastIsGrpc = isGrpc(head);
    }
    // Without an HTTP handler, the gRPC session refuses non-gRPC requests.
    return this.#lastIsGrpc || this.#context.handlers.http === undefined
      ? this.#session.onRequest(stream, head, endStream)
      : this.#openExchange(stream, head, endStream);
  }

  onPing(): void {
    this.#session.onPing();
  }

  onDropped(_streamId: number, reason: string, sizeBytes: number): void {
    this.#context.logger.warn('dropped a response', {
      'remote-addr': this.#identity.remoteAddress,
      reason,
      'unsent-bytes': sizeBytes,
    });
  }

  onOutput(): void {
    // A flush in progress also picks up new output.
    if (!this.#flushing) this.#context.pump.schedule(this);
  }

  onPostponed(): void {
    this.#client.onPostponed?.();
  }

  flush(): void {
    if (this.#client.isBlocked || this.#socket.destroyed || !this.#socket.writable) return;
    this.#flushing = true;
    const engine = this.#engine;
    this.#reuseOutput();
    let first = engine.takeOutput();
    if (first !== undefined && first.length >= LONE_WRITE_BYTES_MIN) {
      this.#client.isBlocked = !this.#socket.write(first);
      first = this.#client.isBlocked ? undefined : engine.takeOutput();
    }
    if (first !== undefined) {
      const second = engine.takeOutput();
      if (second === undefined) this.#client.isBlocked = !this.#socket.write(first);
      else this.#writeAll(first, second);
    }
    this.#flushing = false;
    this.#reuseOutput();
    this.#countUnsent();
    if (this.#heldBack && engine.outputBytes <= OUTPUT_HIGH_BYTES) {
      this.#heldBack = false;
      if (!this.#isPaused) this.#socket.resume();
    }
    if (this.#closing && !this.#client.isBlocked) this.#socket.end();
  }

  onClose(errorCode: number, reason: string): void {
    if (this.#closing) return;
    this.#closing = true;
    const fields = { 'remote-addr': this.#identity.remoteAddress, reason };
    const { logger } = this.#context;
    // Clients disconnected for exceeding a limit must appear in the log.
    if (errorCode === ErrorCode.enhanceYourCalm) logger.warn('closed a client connection', fields);
    else logger.debug('closing an HTTP/2 connection', fields);
    this.#linger();
    this.#context.pump.schedule(this);
  }

  #receive(chunk: Buffer): void {
    if (this.#closing) return;
    this.#reuseOutput();
    this.#session.onReceived();
    this.#engine.receive(chunk);
    const pauseMs = this.#engine.takePauseMs();
    if (pauseMs > 0) this.#pause(pauseMs);
    // Stop reading from a peer that does not read its responses.
    if (this.#engine.outputBytes > OUTPUT_HIGH_BYTES) {
      this.#heldBack = true;
      this.#socket.pause();
    }
  }

  #pause(pauseMs: number): void {
    this.#isPaused = true;
    this.#socket.pause();
    setTimeout(() => {
      this.#isPaused = false;
      if (!this.#heldBack) this.#socket.resume();
    }, pauseMs).unref();
  }

  #countUnsent(): void {
    if (!this.#client.isBlocked || this.#socket.destroyed) return;
    this.#unsent.resize(this.#socket.writableLength + KERNEL_UNSENT_BYTES);
  }

  // A plain socket has mostly written when `write` returns, a TLS socket a moment later.
  #reuseOutput(): void {
    if (this.#socket.writableLength === 0) this.#engine.outputWritten();
  }

  // Several pieces go out as one vectored write. Its size cannot come from the socket's own mark:
  // node:tls ignores the server's setting, and its default is a single frame.
  #writeAll(first: Uint8Array, second: Uint8Array): void {
    this.#socket.cork();
    let wanted = this.#socket.write(first);
    let next: Uint8Array | undefined = second;
    while (next !== undefined) {
      wanted = this.#socket.write(next);
      next =
        this.#socket.writableLength < SOCKET_BUFFER_BYTES ? this.#engine.takeOutput() : undefined;
    }
    this.#socket.uncork();
    this.#client.isBlocked = !wanted;
  }

  // Closing while the peer still sends would make the kernel answer with a reset, which could
  // overtake our last frames; so the reading side stays open for a moment. The timer also ends a
  // peer that reads nothing.
  #linger(): void {
    const socket = this.#socket;
    const timer = setTimeout(() => socket.destroy(), LINGER_MS);
    timer.unref();
    socket.once('close', () => clearTimeout(timer));
  }

  #openExchange(stream: ServerStream, head: RequestHead, endStream: boolean): StreamEvents {
    const peer = { identity: this.#identity, client: this.#session.client };
    const exchange = new H2HttpExchange(this.#context, peer, stream, head);
    if (endStream) exchange.onEnd();
    else exchange.expectBody();
    return exchange;
  }
}

/** Routes by content type. The gRPC layer validates it fully. */
function isGrpc(head: RequestHead): boolean {
  const { fields } = head;
  for (let i = 0; i < fields.length; i++) {
    const field = fields[i] as HeaderField;
    if (field[0] === 'content-type') return field[1].startsWith('application/grpc');
  }
  return false;
}
