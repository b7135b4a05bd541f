// Serves HTTP/1.1 on the shared port, with a node:http server that receives its connections from
// the sniffer and calls the common HTTP handler.

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { ByteQueue } from '../../lib/base/byte-queue.ts';
import { addressOwner } from '../../lib/base/fair-share.ts';
import type {
  HttpExchange,
  HttpHandler,
  HttpResponse,
  HttpSink,
  HttpStreamBody,
} from '../http/types.ts';
import { HEADER_LIST_BYTES_MAX } from '../http2/limits.ts';
import { Upload } from '../http2/upload.ts';
import { type ConnectionContext, identifyPeer } from './connection-context.ts';
import {
  askHandler,
  bodyBytes,
  buildHttpRequest,
  EVICTED,
  hasNoBody,
  isLargeBody,
  isStreamBody,
  nodeHeaders,
  TOO_LARGE,
} from './http-message.ts';
import { HTTP1_HEADERS_TIMEOUT_MS, HTTP1_IDLE_MS, HTTP1_POLL_INTERVAL_MS } from './limits.ts';
import { printAddress } from './listen-url.ts';
import { titleCase } from './response-head.ts';
import { isGatewayHandshake, takeUpgrades } from './upgrade.ts';

/** The server to emit 'connection' on. */
export function createHttp1Server(context: ConnectionContext, handler: HttpHandler): Server {
  const server = createServer(
    {
      maxHeaderSize: HEADER_LIST_BYTES_MAX,
      headersTimeout: HTTP1_HEADERS_TIMEOUT_MS,
      // As in etcd. The pool of requests bounds slow bodies, and TCP keepalive finds dead peers.
      requestTimeout: 0,
      keepAliveTimeout: 0,
      connectionsCheckingInterval: HTTP1_POLL_INTERVAL_MS,
      shouldUpgradeCallback: isGatewayHandshake,
    },
    (request, response) => new Http1Exchange(context, handler, request, response).start(),
  );
  // Leaves a half-closed connection to Http1Exchange. node:http has no option for this property.
  Object.assign(server, { httpAllowHalfOpen: true });
  // With a listener for this event, node:http leaves the connection open.
  server.on('timeout', context.onIdle);
  takeUpgrades(server, context, handler);
  prepareFedServer(server);
  return server;
}

const prepared = new WeakSet<Server>();

/**
 * node:http tracks connections and enforces timeouts only after the 'listening' event, so emit it
 * manually.
 */
export function prepareFedServer(server: Server): void {
  if (server.listening || prepared.has(server)) return;
  prepared.add(server);
  server.emit('listening');
}

class Http1Exchange implements HttpSink, HttpExchange {
  readonly #context: ConnectionContext;
  readonly #handler: HttpHandler;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #body: ByteQueue = new ByteQueue();
  readonly #upload: Upload;
  #answered = false;
  #streamBody: HttpStreamBody | undefined = undefined;
  onGone: (() => void) | undefined = undefined;

  constructor(
    context: ConnectionContext,
    handler: HttpHandler,
    request: IncomingMessage,
    response: ServerResponse,
  ) {
    this.#context = context;
    this.#handler = handler;
    this.#request = request;
    this.#response = response;
    const owner = addressOwner(
      printAddress(request.socket.remoteAddress, request.socket.remotePort),
    );
    this.#upload = new Upload(context.pools, owner, () => this.#refuse(EVICTED));
  }

  start(): void {
    const { socket } = this.#request;
    socket.setTimeout(0);
    // Ahead of node:http's listener, which starts the next pipelined request.
    this.#response.prependListener('finish', () => {
      socket.setTimeout(HTTP1_IDLE_MS);
      this.#context.idle.rested(socket);
    });
    this.#request.on('data', (chunk: Buffer) => this.#gather(chunk));
    this.#request.on('end', () => this.#askInTurn());
    // An aborted request needs no response.
    this.#request.on('error', () => {
      this.#upload.release();
      this.#response.destroy();
    });
    this.#response.on('close', () => this.#closed());
    if (this.#request.headers.upgrade !== undefined) this.#makeLast();
    this.#pace();
  }

  write(part: Uint8Array | string): boolean {
    return this.#response.write(part);
  }

  end(): void {
    this.#response.end();
  }

  abort(): void {
    this.#response.destroy();
  }

  /**
   * After an upgrade offer that is declined, node:http drops the requests that came with it, and
   * does not report a body that is cut short.
   */
  #makeLast(): void {
    const { socket } = this.#request;
    this.#response.setHeader('connection', 'close');
    socket.once('end', () => {
      if (!this.#request.complete) socket.destroy();
    });
  }

  #gather(chunk: Buffer): void {
    if (this.#answered) return;
    if (this.#body.sizeBytes + chunk.length <= this.#context.httpBodyBytesMax) {
      this.#body.push(chunk);
      this.#upload.hold(this.#body.sizeBytes, chunk.length);
      this.#pace();
    } else {
      this.#refuse(TOO_LARGE);
    }
  }

  /** Stops reading a large body until it has its turn. */
  #pace(): void {
    if (this.#upload.hasClaim || this.#answered) return;
    const { httpBodyBytesMax } = this.#context;
    const announced = this.#request.headers['content-length'];
    if (!isLargeBody(Number(announced ?? this.#body.sizeBytes), httpBodyBytesMax)) return;
    const sizeBytes = Number(announced ?? httpBodyBytesMax);
    const resume = (): void => void this.#request.resume();
    if (!this.#upload.claim({ owner: undefined }, sizeBytes, resume)) this.#request.pause();
  }

  #refuse(response: HttpResponse): void {
    this.#upload.release();
    this.#body.clear();
    this.#response.setHeader('connection', 'close');
    this.#respond(response);
  }

  /**
   * Handles a pipelined request only after the previous response is sent, so a client that never
   * reads has at most one response buffered. node:http assigns the socket to a response at that
   * point.
   */
  #askInTurn(): void {
    if (this.#response.socket !== null) this.#ask();
    else this.#response.once('socket', () => this.#ask());
  }

  #ask(): void {
    this.#request.socket.setTimeout(0);
    this.#context.idle.forget(this.#request.socket);
    if (this.#answered) return;
    const parts = {
      method: this.#request.method ?? 'GET',
      target: this.#request.url ?? '/',
      headers: nodeHeaders(this.#request),
      body: this.#body.view(),
    };
    this.#body.clear();
    this.#upload.release();
    const request = buildHttpRequest(parts, identifyPeer(this.#request.socket), this);
    askHandler(this.#handler, request, this.#context.logger, (response) => this.#respond(response));
    this.#cancelOnHalfClose();
  }

  /** As in Go, the end of the client's input cancels a call, but a probe still gets its answer. */
  #cancelOnHalfClose(): void {
    const { socket } = this.#request;
    const cancel = (): void => {
      if (this.onGone !== undefined || this.#streamBody !== undefined) socket.end();
    };
    if (socket.readableEnded) cancel();
    socket.once('end', cancel);
    this.#response.once('close', () => socket.removeListener('end', cancel));
  }

  #respond(response: HttpResponse): void {
    if (this.#answered || this.#response.destroyed) return;
    this.#answered = true;
    for (const [name, value] of Object.entries(response.headers)) {
      this.#response.setHeader(titleCase(name), value);
    }
    this.#response.statusCode = response.status;
    if (isStreamBody(response.body)) {
      this.#startStream(response.body);
      return;
    }
    const body = bodyBytes(response.body);
    if (response.status !== 204 && response.status !== 304) {
      this.#response.setHeader('Content-Length', body.length);
    }
    const empty = hasNoBody(this.#request.method ?? 'GET', response.status);
    if (empty) this.#response.end();
    else this.#response.end(body);
  }

  #closed(): void {
    this.#upload.release();
    if (this.#response.writableFinished) return;
    if (this.#answered) this.#streamBody?.onAborted();
    else this.onGone?.();
  }

  #startStream(body: HttpStreamBody): void {
    this.#streamBody = body;
    this.#response.on('drain', () => body.onDrain());
    this.#response.flushHeaders();
    body.start(this);
  }
}
