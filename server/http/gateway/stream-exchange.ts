// Writes the responses of a streaming call: one {"result":...} line per message, and any error as
// the last line. Go: grpc-gateway's runtime/handler.go ForwardResponseStream.
//
//   messages --queue--> printer --parts, one in each turn--> sink --full: wait for its drain
//                                                              +--all sent: the handler goes on

import { must } from '../../../lib/base/assert.ts';
import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import type { JsonError } from '../../../lib/proto/json/json-error.ts';
import { JsonPrinter } from '../../../lib/proto/json/json-printer.ts';
import type { HttpSink, HttpStreamBody } from '../types.ts';
import { type GatewayError, httpStatusOf, JSON_HEADERS, printErrorLine } from './errors.ts';
import { GatewayExchange, RESPONSE_HEADERS } from './exchange.ts';
import { withPrefix } from './message-prefix.ts';
import { RequestFeed } from './request-feed.ts';
import type { GatewayCall } from './types.ts';

/** In etcd, stream lines are encoded through a Go map, which also escapes HTML characters. */
const IN_LINES = { escapesHtml: true } as const;

export class StreamExchange extends GatewayExchange implements HttpStreamBody {
  #hasResponded = false;
  #sink: HttpSink | undefined = undefined;
  /** Messages, and parts of streamed ones, each with the size of its whole message. */
  #queue: { readonly bytes: Uint8Array; readonly sizeBytes: number }[] = [];
  #printer: JsonPrinter | undefined = undefined;
  /** The sink is full, or the next part is already scheduled. */
  #isWaiting = false;
  #isEnded = false;
  #error: GatewayError | undefined = undefined;
  #isGone = false;
  #feed: RequestFeed | undefined = undefined;

  // ---- the call's side

  protected override sendRequests(call: GatewayCall, message: Uint8Array): void {
    if (this.route.kind === 'serverStream') {
      call.send(withPrefix(message));
      call.end();
      return;
    }
    this.#feed = new RequestFeed(this.request.body, {
      reader: this.context.reader,
      type: this.route.request,
      call,
      parts: this.request.parts,
      onMalformed: (error, isFirst) => this.#refuseRequest(error, isFirst),
    });
    this.#feed.send();
  }

  override onReadable(): void {
    this.#feed?.send();
  }

  override onStalled(): void {
    this.#sink?.abort();
    this.onAborted();
  }

  override onMessage(bytes: Uint8Array): boolean {
    return this.onPart(bytes, bytes.length);
  }

  override onPart(bytes: Uint8Array, sizeBytes: number): boolean {
    if (this.#isGone) return false;
    this.#queue.push({ bytes, sizeBytes });
    this.#answer(200);
    this.#send();
    return this.#queue.length === 0 && !this.#isWaiting;
  }

  protected override succeed(): void {
    this.#end(200);
  }

  protected override fail(status: GrpcStatusCode, message: string): void {
    this.#error = { status, message };
    this.#end(httpStatusOf(this.#error));
  }

  #end(httpStatus: number): void {
    this.#feed?.stop();
    if (this.#isGone) return;
    this.#isEnded = true;
    this.#answer(httpStatus);
    this.#send();
  }

  /**
   * etcd: a malformed request silently ends the request stream, so a watch with a typo waits
   * forever. We report the error if it is in the first request.
   */
  #refuseRequest(error: JsonError, isFirst: boolean): void {
    if (!isFirst) {
      this.call?.end();
      return;
    }
    const message = `Failed to decode request: ${error.message}`;
    this.call?.cancel();
    this.onEnd(GrpcStatus.invalidArgument, message);
  }

  // ---- the client's side

  start(sink: HttpSink): void {
    this.#sink = sink;
    this.#send();
  }

  onDrain(): void {
    this.#isWaiting = false;
    this.#send();
  }

  onAborted(): void {
    this.#isGone = true;
    this.#sink = undefined;
    this.#queue = [];
    this.#feed?.stop();
    this.cancel();
  }

  #answer(status: number): void {
    if (this.#hasResponded) return;
    this.#hasResponded = true;
    const headers = status === 200 ? RESPONSE_HEADERS : JSON_HEADERS;
    this.respond({ status, headers, body: this });
  }

  #send(): void {
    const sink = this.#sink;
    if (sink === undefined || this.#isWaiting) return;
    while (this.#printer?.needsBytes === false || this.#queue.length > 0) {
      const part = this.#nextPart();
      this.call?.moved(part.length);
      const isFull = !sink.write(part);
      if (this.#printer === undefined && !isFull) continue;
      this.#isWaiting = true;
      if (!isFull) setImmediate(() => this.onDrain());
      return;
    }
    if (!this.#isEnded) {
      this.call?.taken();
      return;
    }
    this.#sink = undefined;
    this.#close(sink);
    this.call?.taken();
  }

  /** An error in the middle of a line breaks the transfer, so that no client takes the line. */
  #close(sink: HttpSink): void {
    if (this.#printer !== undefined) {
      sink.abort();
      return;
    }
    if (this.#error !== undefined) sink.write(printErrorLine(this.#error, this.context.errorForm));
    sink.end();
  }

  #nextPart(): string {
    let text = '';
    if (this.#printer === undefined) {
      const { bytes, sizeBytes } = must(this.#queue.shift(), 'a queued message');
      this.#printer = new JsonPrinter(this.route.response, bytes, IN_LINES, sizeBytes);
      text = '{"result":';
    } else if (this.#printer.needsBytes) {
      this.#printer.append(must(this.#queue.shift(), 'a queued part').bytes);
    }
    text += this.#printer.next();
    if (!this.#printer.isDone) return text;
    this.#printer = undefined;
    return `${text}}\n`;
  }
}
