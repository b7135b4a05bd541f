// Serves simple HTTP/1.1 requests sequentially, in a third of the time that node:http takes. At the
// first other request, the connection is handed to node:http permanently.
//
//   idle --plain request--> asked --answer--> idle
//     |                       +--answer in parts--> streaming --its end--> idle
//     +--other bytes--> node:http
//
// After an answer, it is `unread` until the client has read it, and then `next` for one turn if a
// pipelined request waits.

import type { Socket } from 'node:net';
import { setImmediate } from '../../lib/process/real-timers.ts';
import type {
  HttpExchange,
  HttpHandler,
  HttpResponse,
  HttpSink,
  HttpStreamBody,
} from '../http/types.ts';
import { type ConnectionContext, identifyPeer, type PeerIdentity } from './connection-context.ts';
import { askHandler, buildHttpRequest, hasNoBody, isStreamBody } from './http-message.ts';
import { HTTP1_IDLE_MS, SOCKET_BUFFER_BYTES } from './limits.ts';
import { PlainRequestReader } from './plain-request.ts';
import { responseHead } from './response-head.ts';
import type { ServedConnection } from './types.ts';

const NO_BYTES: Buffer = Buffer.alloc(0);

export interface Http1Options {
  readonly context: ConnectionContext;
  readonly handler: HttpHandler;
  /** Takes over the connection and its unprocessed bytes. */
  readonly handOver: (bytes: Buffer) => void;
}

export class Http1Connection implements HttpExchange, HttpSink, ServedConnection {
  readonly #options: Http1Options;
  readonly #socket: Socket;
  readonly #identity: PeerIdentity;
  readonly #reader: PlainRequestReader = new PlainRequestReader();
  readonly #listeners: readonly (readonly [event: string, listener: (chunk: Buffer) => void])[];
  /**
   * 'unread': the client has not read the last response. 'next': a pipelined request waits for the
   * next turn.
   */
  #state: 'idle' | 'asked' | 'streaming' | 'unread' | 'next' = 'idle';
  /** The current request's number, used to ignore late responses to earlier ones. */
  #number = 0;
  /** Bytes of pipelined requests. */
  #early: Buffer = NO_BYTES;
  #streamBody: HttpStreamBody | undefined = undefined;
  #isDraining = false;
  onGone: (() => void) | undefined = undefined;

  constructor(options: Http1Options, socket: Socket) {
    this.#options = options;
    this.#socket = socket;
    this.#identity = identifyPeer(socket);
    this.#listeners = [
      ['data', (chunk) => this.#receive(chunk)],
      ['drain', () => this.#drained()],
      ['end', () => this.#halfClosed()],
      ['close', () => this.#closed()],
      ['timeout', () => this.#idled()],
    ];
    for (const [event, listener] of this.#listeners) socket.on(event, listener);
    socket.allowHalfOpen = true;
    socket.setTimeout(HTTP1_IDLE_MS);
  }

  /** The bytes the sniffer has already read. */
  receiveFirst(chunk: Buffer): void {
    this.#receive(chunk);
  }

  /** Ends the connection once its request is answered. */
  drain(): void {
    this.#isDraining = true;
    if (this.#state === 'idle') this.#socket.end();
  }

  write(part: Uint8Array | string): boolean {
    // An empty chunk would end the body.
    if (part.length === 0) return !this.#socket.writableNeedDrain;
    if (typeof part === 'string') {
      const start = Buffer.byteLength(part).toString(16);
      return this.#socket.write(`${start}\r\n${part}\r\n`);
    }
    this.#socket.cork();
    this.#socket.write(`${part.length.toString(16)}\r\n`);
    this.#socket.write(part);
    const wantsMore = this.#socket.write('\r\n');
    this.#socket.uncork();
    return wantsMore;
  }

  end(): void {
    this.#streamBody = undefined;
    this.#socket.write('0\r\n\r\n');
    this.#goOn();
  }

  abort(): void {
    this.#socket.destroy();
  }

  #receive(chunk: Buffer): void {
    if (this.#state !== 'idle') {
      this.#early = this.#early.length === 0 ? chunk : Buffer.concat([this.#early, chunk]);
      if (this.#early.length > SOCKET_BUFFER_BYTES) this.#socket.pause();
      return;
    }
    const request = this.#reader.read(chunk);
    const { context, handler } = this.#options;
    if (request === undefined || request.bodyBytes > context.httpBodyBytesMax) {
      this.#handOver(chunk);
      return;
    }
    if (chunk.length > request.sizeBytes) this.#early = chunk.subarray(request.sizeBytes);
    this.#state = 'asked';
    this.onGone = undefined;
    const number = ++this.#number;
    const asked = buildHttpRequest(request, this.#identity, this);
    askHandler(handler, asked, context.logger, (response) => {
      if (this.#state === 'asked' && number === this.#number) this.#respond(response);
    });
  }

  #handOver(bytes: Buffer): void {
    for (const [event, listener] of this.#listeners) this.#socket.removeListener(event, listener);
    this.#socket.setTimeout(0);
    this.#options.handOver(bytes);
  }

  #respond(response: HttpResponse): void {
    const socket = this.#socket;
    if (socket.destroyed) return;
    // It refers to the whole response, which an idle connection must not keep.
    this.onGone = undefined;
    const { body, status } = response;
    const wallMs = this.#options.context.clock.wallMs();
    if (isStreamBody(body)) {
      this.#state = 'streaming';
      this.#streamBody = body;
      socket.write(responseHead(response, 'Transfer-Encoding: chunked\r\n', wallMs));
      body.start(this);
      return;
    }
    if (hasNoBody('GET', status)) {
      socket.write(responseHead(response, '', wallMs));
    } else if (typeof body === 'string') {
      const sizeBytes = Buffer.byteLength(body);
      const framing = `Content-Length: ${sizeBytes}\r\n`;
      // Most responses are ASCII, which is faster to write as Latin-1.
      const encoding = sizeBytes === body.length ? 'latin1' : 'utf8';
      socket.write(responseHead(response, framing, wallMs) + body, encoding);
    } else {
      socket.cork();
      socket.write(responseHead(response, `Content-Length: ${body.length}\r\n`, wallMs));
      socket.write(body);
      socket.uncork();
    }
    this.#goOn();
  }

  /** Moves on to the next request once the client is reading this response. */
  #goOn(): void {
    const socket = this.#socket;
    if (this.#isDraining) {
      socket.end();
      return;
    }
    if (socket.writableNeedDrain) {
      this.#state = 'unread';
      return;
    }
    if (this.#early.length > 0) {
      this.#state = 'next';
      setImmediate(() => this.#takeEarly());
      return;
    }
    this.#state = 'idle';
    this.#options.context.idle.rested(socket);
    if (socket.isPaused()) socket.resume();
  }

  #takeEarly(): void {
    const socket = this.#socket;
    if (socket.destroyed) return;
    const early = this.#early;
    this.#early = NO_BYTES;
    this.#state = 'idle';
    if (socket.isPaused() && early.length <= SOCKET_BUFFER_BYTES) socket.resume();
    this.#receive(early);
  }

  #drained(): void {
    if (this.#state === 'unread') this.#goOn();
    else this.#streamBody?.onDrain();
  }

  /** As in Go, that cancels a call, but a probe such as `nc` still gets its answer. */
  #halfClosed(): void {
    if (this.#state === 'asked' && this.onGone === undefined) this.drain();
    else this.#socket.end();
  }

  #closed(): void {
    if (this.#state === 'asked') this.onGone?.();
    this.#streamBody?.onAborted();
  }

  #idled(): void {
    if (this.#state === 'unread') this.#socket.destroy();
    else if (this.#state === 'idle') this.#options.context.onIdle(this.#socket);
  }
}
