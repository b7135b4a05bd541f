// Handles a unary call in JSON. A response too large to serialize in one event loop turn is
// serialized while it is sent.

import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { JsonPrinter } from '../../../lib/proto/json/json-printer.ts';
import type { HttpSink, HttpStreamBody } from '../types.ts';
import { gatewayErrorResponse } from './errors.ts';
import { GatewayExchange, RESPONSE_HEADERS } from './exchange.ts';
import { withPrefix } from './message-prefix.ts';
import type { GatewayCall } from './types.ts';

const PLAIN = { escapesHtml: false } as const;

export class UnaryExchange extends GatewayExchange {
  #hasResponded = false;

  protected override sendRequests(call: GatewayCall, message: Uint8Array): void {
    call.send(withPrefix(message));
    call.end();
  }

  override onMessage(bytes: Uint8Array): boolean {
    const printer = new JsonPrinter(this.route.response, bytes, PLAIN);
    const text = printer.next();
    const body = printer.isDone ? text : new LongBody(printer, text, () => this.call?.taken());
    this.#hasResponded = true;
    this.respond({ status: 200, headers: RESPONSE_HEADERS, body });
    return true;
  }

  override onReadable(): void {
    // There is one request only.
  }

  protected override succeed(): void {
    // The response has already been sent.
  }

  protected override fail(status: GrpcStatusCode, message: string): void {
    if (this.#hasResponded) return;
    this.respond(gatewayErrorResponse({ status, message }, this.context.errorForm));
  }
}

/** Streams a large response, one part per turn, and pauses while the client is not reading. */
class LongBody implements HttpStreamBody {
  readonly #printer: JsonPrinter;
  readonly #onDone: () => void;
  #text: string;
  #sink: HttpSink | undefined = undefined;

  constructor(printer: JsonPrinter, text: string, onDone: () => void) {
    this.#printer = printer;
    this.#text = text;
    this.#onDone = onDone;
  }

  start(sink: HttpSink): void {
    this.#sink = sink;
    this.#send();
  }

  onDrain(): void {
    this.#send();
  }

  onAborted(): void {
    this.#sink = undefined;
    this.#onDone();
  }

  #send(): void {
    const sink = this.#sink;
    if (sink === undefined) return;
    const wantsMore = sink.write(this.#text);
    if (this.#printer.isDone) {
      this.#sink = undefined;
      sink.end();
      this.#onDone();
      return;
    }
    this.#text = this.#printer.next();
    if (wantsMore) setImmediate(() => this.#send());
  }
}
