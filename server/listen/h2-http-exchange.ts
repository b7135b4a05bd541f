// Serves a non-gRPC request over HTTP/2 (/health, /version, the JSON gateway): buffers the body up
// to the limit, calls the handler and sends the response. A JSON stream is handled as it arrives.

import { ByteQueue } from '../../lib/base/byte-queue.ts';
import { addressOwner } from '../../lib/base/fair-share.ts';
import type { Client } from '../../lib/base/memory-pool.ts';
import type { HttpExchange, HttpResponse, HttpSink, HttpStreamBody } from '../http/types.ts';
import { STREAM_WINDOW_BYTES } from '../http2/limits.ts';
import {
  ErrorCode,
  type HeaderField,
  type RequestHead,
  type ServerStream,
  type StreamEvents,
} from '../http2/types.ts';
import { Upload } from '../http2/upload.ts';
import type { ConnectionContext, PeerIdentity } from './connection-context.ts';
import {
  askHandler,
  bodyBytes,
  buildHttpRequest,
  EVICTED,
  hasNoBody,
  isLargeBody,
  isStreamBody,
  TOO_LARGE,
} from './http-message.ts';
import { OPEN_BODY_PATHS, OpenBody } from './open-body.ts';

/** Fields that HTTP/2 forbids in a response (RFC 9113 section 8.2.2) or that are ours to set. */
const DROPPED_FIELDS: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
  'content-length',
]);

export class H2HttpExchange implements StreamEvents, HttpSink, HttpExchange {
  readonly #context: ConnectionContext;
  readonly #identity: PeerIdentity;
  readonly #stream: ServerStream;
  readonly #head: RequestHead;
  readonly #body: ByteQueue = new ByteQueue();
  readonly #client: Client;
  readonly #upload: Upload;
  #openBody: OpenBody | undefined = undefined;
  #asked = false;
  #answered = false;
  #gone = false;
  #streamBody: HttpStreamBody | undefined = undefined;
  onGone: (() => void) | undefined = undefined;

  constructor(
    context: ConnectionContext,
    { identity, client }: { readonly identity: PeerIdentity; readonly client: Client },
    stream: ServerStream,
    head: RequestHead,
  ) {
    this.#context = context;
    this.#identity = identity;
    this.#client = client;
    this.#stream = stream;
    this.#head = head;
    const owner = addressOwner(identity.remoteAddress);
    this.#upload = new Upload(context.pools, owner, () => this.#refuse(EVICTED));
  }

  /** Called if the request has a body, before any of it arrives. */
  expectBody(): void {
    if (this.#field('expect')?.toLowerCase() === '100-continue')
      this.#stream.sendHeaders([[':status', '100']], false);
    if (!OPEN_BODY_PATHS.test(this.#head.path) || this.#field('content-length') !== undefined)
      return;
    const body: OpenBody = new OpenBody(() => this.#upload.hold(body.sizeBytes));
    this.#openBody = body;
    this.#ask();
  }

  onData(bytes: Uint8Array, endStream: boolean): void {
    this.#stream.consumed(bytes.length);
    if (this.#asked && this.#openBody === undefined) return;
    const body = this.#openBody ?? this.#body;
    if (body.sizeBytes + bytes.length > this.#context.httpBodyBytesMax) {
      this.#refuse(TOO_LARGE);
      return;
    }
    body.push(bytes);
    if (endStream) this.onEnd();
    else {
      this.#upload.hold(body.sizeBytes, bytes.length);
      this.#pace();
    }
  }

  /** A body that is announced as large gets the rest of its window when it has its turn. */
  #pace(): void {
    if (this.#upload.hasClaim || this.#asked) return;
    const stream = this.#stream;
    const { httpBodyBytesMax } = this.#context;
    const sizeBytes = Number(this.#field('content-length'));
    if (!isLargeBody(sizeBytes, httpBodyBytesMax)) {
      stream.growWindow(STREAM_WINDOW_BYTES);
      return;
    }
    stream.beginMessage(sizeBytes);
    const open = (): void => stream.growWindow(httpBodyBytesMax);
    if (this.#upload.claim(this.#client, sizeBytes, open)) open();
  }

  #field(wanted: string): string | undefined {
    return this.#head.fields.find(([name]) => name === wanted)?.[1];
  }

  #refuse(response: HttpResponse): void {
    if (this.#openBody !== undefined) {
      // The handler is running, and may have begun its response.
      this.abort();
      this.onAborted();
      return;
    }
    this.#asked = true;
    this.#respond(response);
  }

  /** Nothing more is sent, and the rest of the body is not needed. */
  #finish(): void {
    this.#gone = true;
    this.#body.clear();
    this.#openBody?.clear();
    this.#openBody = undefined;
    this.#upload.release();
  }

  onEnd(): void {
    this.#openBody?.end();
    if (!this.#asked) this.#ask();
  }

  #ask(): void {
    this.#asked = true;
    this.#upload.release();
    this.#stream.endMessage();
    const http = this.#context.handlers.http;
    if (http === undefined) return;
    const parts = {
      method: this.#head.method,
      target: this.#head.path,
      headers: headersOf(this.#head),
      body: this.#body.view(),
    };
    this.#body.clear();
    const whole = buildHttpRequest(parts, this.#identity, this);
    const request = this.#openBody === undefined ? whole : { ...whole, parts: this.#openBody };
    askHandler(http, request, this.#context.logger, (response) => this.#respond(response));
  }

  onAborted(): void {
    this.#finish();
    if (this.#answered) this.#streamBody?.onAborted();
    else this.onGone?.();
  }

  onDrain(): void {
    this.#streamBody?.onDrain();
  }

  write(part: Uint8Array | string): boolean {
    if (this.#gone) return false;
    return this.#stream.sendData(bodyBytes(part), false);
  }

  end(): void {
    if (this.#gone) return;
    this.#finish();
    this.#stream.sendData(new Uint8Array(0), true);
  }

  abort(): void {
    this.#finish();
    this.#stream.reset(ErrorCode.internalError);
  }

  #respond(response: HttpResponse): void {
    if (this.#answered || this.#gone) return;
    this.#answered = true;
    const fields: HeaderField[] = [[':status', String(response.status)]];
    for (const [name, value] of Object.entries(response.headers)) {
      const lower = name.toLowerCase();
      if (!DROPPED_FIELDS.has(lower)) fields.push([lower, value]);
    }
    fields.push(['date', new Date(this.#context.clock.wallMs()).toUTCString()]);
    if (isStreamBody(response.body)) this.#startStream(fields, response.body);
    else this.#sendWhole(fields, response.status, bodyBytes(response.body));
  }

  #sendWhole(fields: HeaderField[], status: number, body: Uint8Array): void {
    this.#finish();
    fields.push(['content-length', String(body.length)]);
    const empty = body.length === 0 || hasNoBody(this.#head.method, status);
    this.#stream.sendHeaders(fields, empty);
    if (!empty) this.#stream.sendData(body, true);
  }

  #startStream(fields: HeaderField[], body: HttpStreamBody): void {
    this.#stream.sendHeaders(fields, false);
    this.#streamBody = body;
    body.start(this);
  }
}

function headersOf(head: RequestHead): Record<string, string> {
  const headers: Record<string, string> = {};
  if (head.authority !== '') headers['host'] = head.authority;
  for (const [name, value] of head.fields) {
    const known = headers[name];
    if (name === 'host') headers[name] = known ?? value;
    else headers[name] = known === undefined ? value : `${known}, ${value}`;
  }
  return headers;
}
