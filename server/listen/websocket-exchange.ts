// Serves a WebSocket of the JSON gateway, as etcd does. The first message is the body of a POST,
// later messages continue it, and each response line is sent as a message.
//
//   message --first--> request --> handler --answer--> lines --> messages, then the end
//           --later--> queue --> onPart, when the handler has asked for more

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { ByteQueue } from '../../lib/base/byte-queue.ts';
import { addressOwner } from '../../lib/base/fair-share.ts';
import type {
  HttpBodyParts,
  HttpExchange,
  HttpHandler,
  HttpPartListener,
  HttpResponse,
  HttpSink,
  HttpStreamBody,
} from '../http/types.ts';
import { Upload } from '../http2/upload.ts';
import type { ConnectionContext, PeerIdentity } from './connection-context.ts';
import { askHandler, buildHttpRequest, isStreamBody, nodeHeaders } from './http-message.ts';

const NORMAL_CLOSURE = 1000;
const LINE_FEED = '\n';

/** An upgraded connection. */
export interface UpgradedRequest {
  readonly request: IncomingMessage;
  /** The underlying socket, which signals backpressure. */
  readonly connection: Duplex;
  readonly identity: PeerIdentity;
}

export class WebSocketExchange implements HttpSink, HttpExchange, HttpBodyParts {
  readonly #context: ConnectionContext;
  readonly #handler: HttpHandler;
  readonly #socket: WebSocket;
  readonly #upgraded: UpgradedRequest;
  readonly #waiting: ByteQueue = new ByteQueue();
  #isAsked = false;
  #isAnswered = false;
  #isOver = false;
  #listener: HttpPartListener | undefined = undefined;
  #body: HttpStreamBody | undefined = undefined;
  onGone: (() => void) | undefined = undefined;

  constructor(
    context: ConnectionContext,
    handler: HttpHandler,
    socket: WebSocket,
    upgraded: UpgradedRequest,
  ) {
    this.#context = context;
    this.#handler = handler;
    this.#socket = socket;
    this.#upgraded = upgraded;
  }

  start(): void {
    this.#countUnfinished();
    // Messages are Buffers by default.
    this.#socket.on('message', (message) => this.#take(message as Buffer));
    // The "close" handler cleans up.
    this.#socket.on('error', ({ message }) => {
      this.#context.logger.debug('WebSocket failed', { error: message });
    });
    this.#socket.on('close', () => this.#closed());
    this.#upgraded.connection.on('drain', () => this.#body?.onDrain());
  }

  // ---- the body

  next(listener: HttpPartListener): void {
    this.#listener = listener;
    if (this.#waiting.sizeBytes === 0) this.#socket.resume();
    else this.#handOn();
  }

  /** The library buffers whole messages, so count all bytes received since the last one. */
  #countUnfinished(): void {
    const { connection, identity } = this.#upgraded;
    const owner = addressOwner(identity.remoteAddress);
    const upload = new Upload(this.#context.pools, owner, () => this.#socket.terminate());
    connection.prependListener('data', ({ length }: Buffer) =>
      upload.hold(upload.heldBytes + length),
    );
    for (const event of ['message', 'close']) this.#socket.on(event, () => upload.release());
  }

  #take(message: Buffer): void {
    if (!this.#isAsked) {
      this.#isAsked = true;
      this.#ask(message);
      return;
    }
    this.#waiting.push(message);
    this.#waiting.push(Buffer.from(LINE_FEED));
    if (this.#listener === undefined) this.#socket.pause();
    else this.#handOn();
  }

  #handOn(): void {
    const listener = this.#listener;
    this.#listener = undefined;
    const part = this.#waiting.view();
    this.#waiting.clear();
    listener?.onPart(part);
  }

  #ask(body: Uint8Array): void {
    const { request, identity } = this.#upgraded;
    const headers = withToken(nodeHeaders(request));
    const parts = { method: 'POST', target: request.url ?? '/', headers, body };
    const asked = { ...buildHttpRequest(parts, identity, this), parts: this };
    askHandler(this.#handler, asked, this.#context.logger, (response) => this.#respond(response));
  }

  // ---- the response

  /** A part never extends past the end of a line. */
  write(part: Uint8Array | string): boolean {
    const text = typeof part === 'string' ? part : Buffer.from(part).toString();
    const isWhole = text.endsWith(LINE_FEED);
    this.#socket.send(isWhole ? text.slice(0, -1) : text, { fin: isWhole, binary: false });
    return !this.#upgraded.connection.writableNeedDrain;
  }

  end(): void {
    this.#isOver = true;
    this.#socket.close(NORMAL_CLOSURE);
  }

  abort(): void {
    this.#socket.terminate();
  }

  #respond({ body }: HttpResponse): void {
    if (this.#isAnswered || this.#isOver) return;
    this.#isAnswered = true;
    if (isStreamBody(body)) {
      this.#body = body;
      body.start(this);
      return;
    }
    this.#socket.send(body, { binary: false });
    this.end();
  }

  #closed(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#isAnswered) this.#body?.onAborted();
    else this.onGone?.();
  }
}

/**
 * Browsers cannot set WebSocket headers, so the token comes in a cookie or after the subprotocol
 * "Bearer".
 */
function withToken(headers: Record<string, string>): Record<string, string> {
  const cookie = /(?:^|; *)token=([^;]*)/.exec(headers['cookie'] ?? '')?.[1];
  const protocol = /^Bearer *, *(\S+)$/.exec(headers['sec-websocket-protocol'] ?? '')?.[1];
  const token = cookie ?? protocol;
  return token === undefined ? headers : { ...headers, authorization: `Bearer ${token}` };
}
