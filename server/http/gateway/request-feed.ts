// Feeds the concatenated JSON values of a body to a streaming call as fast as the handler reads
// them, up to a few hundred per turn.

import { setImmediate } from '../../../lib/process/real-timers.ts';
import type { JsonMessage } from '../../../lib/proto/json/descriptor.ts';
import { JsonError } from '../../../lib/proto/json/json-error.ts';
import type { JsonReader } from '../../../lib/proto/json/json-reader.ts';
import { skipBlanks } from '../../../lib/proto/json/syntax.ts';
import type { HttpBodyParts, HttpPartListener } from '../types.ts';
import { withPrefix } from './message-prefix.ts';
import type { GatewayCall } from './types.ts';

/** Messages of one body delivered per event loop turn. Each takes a few microseconds. */
const MESSAGES_PER_TURN = 500;

export interface FeedOptions {
  readonly reader: JsonReader;
  readonly type: JsonMessage;
  readonly call: GatewayCall;
  /** Further input after the body, if any. */
  readonly parts: HttpBodyParts | undefined;
  /** Called for an invalid message. `isFirst` means that the handler has received none yet. */
  readonly onMalformed: (error: JsonError, isFirst: boolean) => void;
}

export class RequestFeed implements HttpPartListener {
  readonly #options: FeedOptions;
  #body: Uint8Array;
  #at = 0;
  #isFirst = true;
  #isOver = false;
  #isPlanned = false;

  constructor(body: Uint8Array, options: FeedOptions) {
    this.#body = body;
    this.#options = options;
  }

  /** Sends until the handler applies backpressure. Called again when it has caught up. */
  send(): void {
    const { parts } = this.#options;
    for (let i = 0; i < MESSAGES_PER_TURN && !this.#isOver; i++) {
      this.#at = skipBlanks(this.#body, this.#at, this.#body.length);
      if (this.#at === this.#body.length) {
        if (parts === undefined) this.onEnd();
        else parts.next(this);
        return;
      }
      if (!this.#sendNext()) return;
    }
    if (this.#isOver || this.#isPlanned) return;
    this.#isPlanned = true;
    setImmediate(() => {
      this.#isPlanned = false;
      this.send();
    });
  }

  onPart(bytes: Uint8Array): void {
    this.#body = bytes;
    this.#at = 0;
    this.send();
  }

  onEnd(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.call.end();
  }

  stop(): void {
    this.#isOver = true;
  }

  /** False when the handler wants no more for now. */
  #sendNext(): boolean {
    const { reader, type, call, onMalformed } = this.#options;
    let message: Uint8Array;
    try {
      message = reader.read(type, this.#body, this.#at);
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      this.#isOver = true;
      onMalformed(error, this.#isFirst);
      return false;
    }
    this.#at = reader.offset;
    this.#isFirst = false;
    return call.send(withPrefix(message));
  }
}
