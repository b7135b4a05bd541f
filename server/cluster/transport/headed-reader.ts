// Splits an HTTP/1.1 byte stream into messages, each a text head and a body of the declared length.
// Optimized for thousands of small, similar messages per second.

import { concatBytes, EMPTY_BYTES, utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { hasPrefix } from '../../../lib/base/has-prefix.ts';
import { ProtocolError } from './protocol-error.ts';

/** Parsed HTTP heads cached per connection. They differ only in length or date. */
const HEADS_REMEMBERED_MAX = 4;

/** The fields required of a parsed head. */
export interface Head {
  readonly bodyBytes: number;
}

/** Between a head and its body. */
const HEAD_END: Uint8Array = utf8Bytes('\r\n\r\n');

interface KnownHead<H> {
  /** Includes the terminating blank line. */
  readonly bytes: Uint8Array;
  readonly head: H;
}

export interface HeadedReaderOptions<H extends Head> {
  /** Returns undefined for an unsupported head. */
  readonly parse: (text: string) => H | undefined;
  readonly headBytesMax: number;
}

export class HeadedReader<H extends Head> {
  readonly #parse: (text: string) => H | undefined;
  readonly #headBytesMax: number;
  /** Recent heads, newest first. Heads repeat, and comparing costs a tenth of parsing. */
  readonly #known: KnownHead<H>[] = [];
  #bytes: Uint8Array = EMPTY_BYTES;
  /** Where the next message begins. */
  #offset = 0;
  /** The head of the next message, if it is here, and where its body begins. */
  #head: H | undefined = undefined;
  #headEnd = 0;
  #isForeign = false;
  #bodyStart = 0;
  #bodyEnd = 0;

  constructor({ parse, headBytesMax }: HeadedReaderOptions<H>) {
    this.#parse = parse;
    this.#headBytesMax = headBytesMax;
  }

  /** Contains the body of the last message from `next`; valid until the next `push`. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  get bodyStart(): number {
    return this.#bodyStart;
  }

  get bodyEnd(): number {
    return this.#bodyEnd;
  }

  /** An unsupported head arrived. `rest` starts with it, and `next` returns no more messages. */
  get isForeign(): boolean {
    return this.#isForeign;
  }

  push(chunk: Uint8Array): void {
    const left = this.#bytes.length - this.#offset;
    this.#bytes = left === 0 ? chunk : concatBytes([this.#bytes.subarray(this.#offset), chunk]);
    this.#headEnd -= this.#offset;
    this.#offset = 0;
  }

  /** The head of the next whole message. Throws ProtocolError for a head without an end. */
  next(): H | undefined {
    const head = this.#head ?? this.#nextHead();
    if (head === undefined) return undefined;
    const end = this.#headEnd + head.bodyBytes;
    if (end > this.#bytes.length) return undefined;
    this.#head = undefined;
    this.#offset = end;
    this.#bodyStart = this.#headEnd;
    this.#bodyEnd = end;
    return head;
  }

  /** The unconsumed bytes. */
  rest(): Uint8Array {
    return this.#bytes.subarray(this.#offset);
  }

  #nextHead(): H | undefined {
    if (this.#isForeign || this.#offset >= this.#bytes.length) return undefined;
    for (const known of this.#known) {
      if (!hasPrefix(this.#bytes, known.bytes, this.#offset)) continue;
      this.#headEnd = this.#offset + known.bytes.length;
      this.#head = known.head;
      return known.head;
    }
    return this.#parseHead();
  }

  #parseHead(): H | undefined {
    const end = this.#findHeadEnd();
    if (end === undefined) {
      if (this.#bytes.length - this.#offset <= this.#headBytesMax) return undefined;
      throw new ProtocolError(`a head of more than ${this.#headBytesMax} bytes`);
    }
    const bytes = Uint8Array.from(this.#bytes.subarray(this.#offset, end));
    const head = this.#parse(utf8Text(bytes.subarray(0, -HEAD_END.length)));
    this.#isForeign = head === undefined;
    this.#head = head;
    this.#headEnd = end;
    if (head !== undefined) this.#known.unshift({ bytes, head });
    if (this.#known.length > HEADS_REMEMBERED_MAX) this.#known.pop();
    return head;
  }

  /** Where the body would begin. */
  #findHeadEnd(): number | undefined {
    const bytes = this.#bytes;
    const first = HEAD_END[0] as number;
    for (let at = bytes.indexOf(first, this.#offset); at >= 0; at = bytes.indexOf(first, at + 1)) {
      if (hasPrefix(bytes, HEAD_END, at)) return at + HEAD_END.length;
    }
    return undefined;
  }
}
