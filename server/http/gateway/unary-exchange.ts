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
  #streamed: LongBody | undefined = undefined;
  #whole: LongBody | undefined = undefined;

  protected override sendRequests(call: GatewayCall, message: Uint8Array): void {
    call.send(withPrefix(message));
    call.end();
  }

  override onMessage(bytes: Uint8Array): boolean {
    const printer = new JsonPrinter(this.route.response, bytes, PLAIN);
    const text = printer.next();
    if (!printer.isDone) this.#whole = new LongBody(printer, text, this.#eventsOf(this.#taken));
    this.#hasResponded = true;
    this.respond({ status: 200, headers: RESPONSE_HEADERS, body: this.#whole ?? text });
    return true;
  }

  override onPart(bytes: Uint8Array, sizeBytes: number): boolean {
    if (this.#streamed !== undefined) {
      this.#streamed.append(bytes);
      return false;
    }
    const printer = new JsonPrinter(this.route.response, bytes, PLAIN, sizeBytes);
    this.#streamed = new LongBody(
      printer,
      '',
      this.#eventsOf(() => {
        this.cancel();
        this.#taken();
      }),
    );
    this.#hasResponded = true;
    this.respond({ status: 200, headers: RESPONSE_HEADERS, body: this.#streamed });
    return false;
  }

  readonly #taken = (): void => this.call?.taken();

  #eventsOf(onGone: () => void): LongBodyEvents {
    return { onTaken: this.#taken, onMoved: (sizeBytes) => this.call?.moved(sizeBytes), onGone };
  }

  override onStalled(): void {
    this.cancel();
    (this.#streamed ?? this.#whole)?.abort();
  }

  override onReadable(): void {
    // There is one request only.
  }

  protected override succeed(): void {
    // The response has already been sent.
  }

  protected override fail(status: GrpcStatusCode, message: string): void {
    this.#streamed?.abort();
    if (this.#hasResponded) return;
    this.respond(gatewayErrorResponse({ status, message }, this.context.errorForm));
  }
}

interface LongBodyEvents {
  /** All bytes given so far are printed. It is never called from `append`. */
  readonly onTaken: () => void;
  readonly onMoved: (sizeBytes: number) => void;
  readonly onGone: () => void;
}

/** Streams a large response, one part per turn, and pauses while the client is not reading. */
class LongBody implements HttpStreamBody {
  readonly #printer: JsonPrinter;
  readonly #events: LongBodyEvents;
  #text: string;
  #sink: HttpSink | undefined = undefined;
  #isAborted = false;
  /** The sink is full, or the next part is already scheduled. */
  #isWaiting = false;

  constructor(printer: JsonPrinter, text: string, events: LongBodyEvents) {
    this.#printer = printer;
    this.#text = text;
    this.#events = events;
  }

  start(sink: HttpSink): void {
    this.#sink = sink;
    if (this.#isAborted) this.abort();
    else this.#sendSoon();
  }

  append(bytes: Uint8Array): void {
    this.#printer.append(bytes);
    this.#sendSoon();
  }

  /** The status line is long gone, so only a broken transfer can tell the client of an error. */
  abort(): void {
    this.#isAborted = true;
    this.#sink?.abort();
    this.#sink = undefined;
    this.#events.onTaken();
  }

  onDrain(): void {
    this.#isWaiting = false;
    this.#send();
  }

  onAborted(): void {
    this.#sink = undefined;
    this.#events.onGone();
  }

  #sendSoon(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    setImmediate(() => this.onDrain());
  }

  #send(): void {
    const sink = this.#sink;
    if (sink === undefined) return;
    if (this.#text === '' && this.#printer.needsBytes) {
      this.#events.onTaken();
      return;
    }
    const text = this.#text || this.#printer.next();
    this.#events.onMoved(text.length);
    const wantsMore = sink.write(text);
    this.#text = '';
    if (this.#printer.isDone) {
      this.#sink = undefined;
      sink.end();
      this.#events.onTaken();
    } else if (wantsMore) this.#sendSoon();
    else this.#isWaiting = true;
  }
}
