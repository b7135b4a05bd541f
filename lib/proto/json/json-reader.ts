// Converts an untrusted JSON request to protobuf bytes, in one pass and without intermediate
// objects. Unusual input (escapes, exponents, errors) takes slower paths. Rules and messages follow
// Go's protojson (encoding/protojson/decode.go), ignoring unknown fields as etcd's gateway does.
//
//   {"key":"Zm9v","lease":"5"}   ->   0a 03 f o o   18 05

import { isUtf8 } from 'node:buffer';
import { NESTING_MAX } from '../limits.ts';
import { sizeUint32, writeId, writeInt64, writeUint32 } from '../writer.ts';
import { decodeAnyBase64, decodeBase64 } from './base64.ts';
import type { JsonField, JsonMessage } from './descriptor.ts';
import { JsonError } from './json-error.ts';
import { integerOf } from './number.ts';
import { endOfNumber, endOfString, endOfValue, skipBlanks } from './syntax.ts';

/** Characters of an invalid value that its error quotes. A value may be a megabyte long. */
const QUOTED_CHARS_MAX = 256;

/**
 * Fields and list items of one request, at 0.2 us each. Far more than the largest transaction has,
 * and limits a malicious request to 20 ms.
 */
export const JSON_VALUES_MAX = 100_000;

/** A field with an escape in its name costs as much as this many ordinary fields. */
const ESCAPED_NAME_VALUES = 8;

/** A tag (5 bytes) followed by the longest number or length (10), rounded up. */
const SCALAR_BYTES_MAX = 16;

/** The first buffer for a message, which most requests fit into. */
const START_BYTES = 4096;

/** Larger buffers are not reused, or one request could pin 2 MB permanently. */
const KEPT_BYTES_MAX = 256 * 1024;

/** Characters of a number in any notation. Longer ones are mostly zeros, or malicious. */
const NUMBER_CHARS_MAX = 1000;

const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OBJECT = 0x7b;
const OBJECT_END = 0x7d;
const ARRAY = 0x5b;
const ARRAY_END = 0x5d;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const LETTER_N = 0x6e;

const INT64_MIN = -(2n ** 63n);
const INT64_MAX: bigint = 2n ** 63n - 1n;
const UINT64_MAX: bigint = 2n ** 64n - 1n;

export class JsonReader {
  /** Bytes left free in front of each message. */
  readonly #headBytes: number;
  #in: Uint8Array = new Uint8Array(0);
  #start = 0;
  #at = 0;
  #end = 0;
  #out: Uint8Array = new Uint8Array(START_BYTES);
  #o = 0;
  #values = 0;

  constructor(headBytes = 0) {
    this.#headBytes = headBytes;
  }

  /** The end offset of the last value read. */
  get offset(): number {
    return this.#at;
  }

  /**
   * Encodes the first value in bytes[from..end), after the reserved bytes. The result is valid
   * until the next call. Input that is only whitespace is an empty message. Throws JsonError.
   */
  read(type: JsonMessage, bytes: Uint8Array, from = 0, end: number = bytes.length): Uint8Array {
    this.#in = bytes;
    this.#end = end;
    this.#start = skipBlanks(bytes, from, end);
    this.#at = this.#start;
    if (this.#out.length > KEPT_BYTES_MAX) this.#out = new Uint8Array(START_BYTES);
    this.#o = this.#headBytes;
    this.#values = 0;
    if (this.#at < end) {
      try {
        this.#message(type, 1);
      } catch (error) {
        // Go checks the syntax of the whole value first, so syntax errors take precedence.
        const isOverLimit = this.#values > JSON_VALUES_MAX;
        if (error instanceof JsonError && !isOverLimit) endOfValue(bytes, this.#start, end);
        throw error;
      }
    }
    return this.#out.subarray(0, this.#o);
  }

  #message(type: JsonMessage, depth: number): void {
    if (depth > NESTING_MAX) throw new JsonError('proto: exceeded max recursion depth');
    const { fields } = type;
    this.#open(OBJECT);
    let seen = 0;
    let seenOneofs = 0;
    let next = 0;
    if (this.#peek() === OBJECT_END) {
      this.#at++;
      return;
    }
    for (;;) {
      this.#count();
      const keyAt = this.#at;
      const index = this.#key(fields, next);
      const field = fields[index];
      if (field === undefined) {
        this.#at = endOfValue(this.#in, this.#at, this.#end);
      } else {
        next = index + 1;
        if ((seen & field.bit) !== 0) throw this.#problem(keyAt, 'duplicate field ', '');
        seen |= field.bit;
        if (this.#peek() === LETTER_N) {
          this.#at = endOfValue(this.#in, this.#at, this.#end);
        } else {
          if ((seenOneofs & field.oneofBit) !== 0) {
            throw this.#problem(keyAt, 'error parsing ', `, oneof ${field.oneof} is already set`);
          }
          seenOneofs |= field.oneofBit;
          if (field.isRepeated) this.#list(field, depth);
          else this.#value(field, depth);
        }
      }
      const byte = this.#peek();
      this.#at++;
      if (byte === OBJECT_END) return;
      if (byte !== COMMA) throw this.#malformed();
      if (this.#peek() !== QUOTE) throw this.#malformed();
    }
  }

  /** Reads a name and its colon. Returns the field's index, or -1 for an unknown field. */
  #key(fields: readonly JsonField[], next: number): number {
    const bytes = this.#in;
    const from = this.#at + 1;
    if (bytes[this.#at] !== QUOTE) throw this.#malformed();
    let at = from;
    let isPlain = true;
    for (;;) {
      const byte = at < this.#end ? (bytes[at] as number) : 0;
      if (byte === QUOTE) break;
      if (byte === BACKSLASH || byte < 0x20) {
        isPlain = false;
        at = endOfString(bytes, this.#at, this.#end) - 1;
        break;
      }
      at++;
    }
    if (!isPlain) this.#values += ESCAPED_NAME_VALUES;
    const name = isPlain ? undefined : this.#text(this.#at, at + 1);
    this.#at = at + 1;
    if (this.#peek() !== COLON) throw this.#malformed();
    this.#at++;
    this.#peek();
    // Clients usually write fields in declaration order.
    for (let i = next; i < fields.length; i++) {
      if (this.#isNamed(fields[i] as JsonField, from, at, name)) return i;
    }
    for (let i = 0; i < next; i++) {
      if (this.#isNamed(fields[i] as JsonField, from, at, name)) return i;
    }
    return -1;
  }

  #isNamed(field: JsonField, from: number, to: number, name: string | undefined): boolean {
    if (name !== undefined) return name === field.name || name === field.jsonName;
    return this.#isText(field.name, from, to) || this.#isText(field.jsonName, from, to);
  }

  #isText(text: string, from: number, to: number): boolean {
    if (text.length !== to - from) return false;
    for (let i = 0; i < text.length; i++) {
      if (this.#in[from + i] !== text.charCodeAt(i)) return false;
    }
    return true;
  }

  #list(field: JsonField, depth: number): void {
    this.#open(ARRAY);
    if (this.#peek() === ARRAY_END) {
      this.#at++;
      return;
    }
    for (;;) {
      this.#count();
      this.#value(field, depth);
      const byte = this.#peek();
      this.#at++;
      if (byte === ARRAY_END) return;
      if (byte !== COMMA) throw this.#malformed();
      this.#peek();
    }
  }

  /** Writes one value with its tag. Omits a zero value where that is equivalent to absence. */
  #value(field: JsonField, depth: number): void {
    if (this.#o + SCALAR_BYTES_MAX > this.#out.length) this.#grow(SCALAR_BYTES_MAX);
    const keepsZero = field.isRepeated || field.oneofBit !== 0;
    const tagAt = this.#o;
    const valueAt = this.#writeTag(field.tag);
    switch (field.kind) {
      case 'message':
        this.#nested(field.message as JsonMessage, depth);
        return;
      case 'bytes':
        this.#bytes(field);
        break;
      case 'string':
        this.#string(field);
        break;
      case 'bool':
        this.#bool(field);
        break;
      case 'enum':
        if (!this.#enum(field)) this.#o = tagAt;
        break;
      default:
        this.#integer(field);
    }
    if (!keepsZero && this.#o === valueAt + 1 && this.#out[valueAt] === 0) this.#o = tagAt;
  }

  #writeTag(tag: number): number {
    this.#o = writeUint32(tag, this.#out, this.#o);
    return this.#o;
  }

  #nested(type: JsonMessage, depth: number): void {
    // Reserve one byte for the length. Longer messages are moved to make space.
    const lengthAt = this.#o++;
    this.#message(type, depth + 1);
    const sizeBytes = this.#o - lengthAt - 1;
    const more = sizeUint32(sizeBytes) - 1;
    if (more > 0) {
      if (this.#o + more > this.#out.length) this.#grow(more);
      this.#out.copyWithin(lengthAt + 1 + more, lengthAt + 1, this.#o);
      this.#o += more;
    }
    writeUint32(sizeBytes, this.#out, lengthAt);
  }

  #bytes(field: JsonField): void {
    const from = this.#at;
    if (this.#in[from] !== QUOTE) throw this.#refused(field);
    const bytes = this.#in;
    // Valid base64 contains no quote, so the next one ends the string.
    let to = bytes.indexOf(QUOTE, from + 1);
    if (to === -1 || to >= this.#end) to = this.#end;
    const sizeMax = Math.floor(((to - from) * 3) / 4) + SCALAR_BYTES_MAX;
    if (this.#o + sizeMax > this.#out.length) this.#grow(sizeMax);
    const lengthAt = this.#o;
    const lengthBytes = sizeUint32(base64Size(bytes, from + 1, to));
    const o = decodeBase64(bytes, from + 1, to, this.#out, lengthAt + lengthBytes);
    if (o === -1 || to === this.#end) {
      this.#unusualBytes(field);
      return;
    }
    writeUint32(o - lengthAt - lengthBytes, this.#out, lengthAt);
    this.#o = o;
    this.#at = to + 1;
  }

  #unusualBytes(field: JsonField): void {
    const from = this.#at;
    const to = endOfString(this.#in, from, this.#end);
    const value = decodeAnyBase64(this.#text(from, to));
    if (value === undefined) throw this.#refused(field);
    this.#put(value);
    this.#at = to;
  }

  #string(field: JsonField): void {
    const from = this.#at;
    if (this.#in[from] !== QUOTE) throw this.#refused(field);
    const to = endOfString(this.#in, from, this.#end);
    const content = this.#in.subarray(from + 1, to - 1);
    if (content.includes(BACKSLASH)) this.#put(Buffer.from(this.#text(from, to), 'utf8'));
    else if (isUtf8(content)) this.#put(content);
    else throw this.#syntaxProblem(from, 'invalid UTF-8 in string');
    this.#at = to;
  }

  /** A byte string with its length. */
  #put(value: Uint8Array): void {
    const sizeBytes = value.length + SCALAR_BYTES_MAX;
    if (this.#o + sizeBytes > this.#out.length) this.#grow(sizeBytes);
    this.#o = writeUint32(value.length, this.#out, this.#o);
    this.#out.set(value, this.#o);
    this.#o += value.length;
  }

  #bool(field: JsonField): void {
    const from = this.#at;
    const byte = this.#in[from];
    if (byte !== 0x74 && byte !== 0x66) throw this.#refused(field);
    this.#at = endOfValue(this.#in, from, this.#end);
    this.#out[this.#o++] = byte === 0x74 ? 1 : 0;
  }

  /** Returns false for an unknown name, which is ignored like an unknown field. */
  #enum(field: JsonField): boolean {
    const from = this.#at;
    if (this.#in[from] === QUOTE) {
      const to = endOfString(this.#in, from, this.#end);
      const name = this.#text(from, to);
      this.#at = to;
      if (!Object.hasOwn(field.numbers, name)) return false;
      this.#o = writeUint32(field.numbers[name] as number, this.#out, this.#o);
      return true;
    }
    const value = isNumberStart(this.#in[from]) ? this.#number(from) : undefined;
    if (value === undefined || BigInt.asIntN(32, value) !== value) throw this.#refused(field, from);
    this.#o = writeId(BigInt.asUintN(64, value), this.#out, this.#o);
    return true;
  }

  #integer(field: JsonField): void {
    const from = this.#at;
    const isQuoted = this.#in[from] === QUOTE;
    let at = isQuoted ? from + 1 : from;
    let small = 0;
    const digitsFrom = at;
    // Up to fifteen digits fit exactly in a double.
    while (at < this.#end && at - digitsFrom <= 15) {
      const digit = (this.#in[at] as number) - 0x30;
      if (digit < 0 || digit > 9) break;
      small = small * 10 + digit;
      at++;
    }
    const count = at - digitsFrom;
    const isPlain = count > 0 && count <= 15 && (count === 1 || this.#in[digitsFrom] !== 0x30);
    if (isPlain && (isQuoted ? this.#in[at] === QUOTE : isDelimiter(this.#in[at]))) {
      if (field.kind === 'uint32' && small > 0xffffffff) throw this.#refused(field);
      this.#o = writeInt64(small, this.#out, this.#o);
      this.#at = isQuoted ? at + 1 : at;
      return;
    }
    const value = isQuoted || isNumberStart(this.#in[from]) ? this.#number(from) : undefined;
    if (value === undefined || !isInRange(field, value)) throw this.#refused(field, from);
    this.#o = writeId(BigInt.asUintN(64, value), this.#out, this.#o);
  }

  /** Any integer, as a number or in a string. */
  #number(from: number): bigint | undefined {
    if (this.#in[from] !== QUOTE) {
      this.#at = endOfNumber(this.#in, from, this.#end);
      if (this.#at - from > NUMBER_CHARS_MAX) return undefined;
      return integerOf(this.#latin1(from, this.#at));
    }
    this.#at = endOfString(this.#in, from, this.#end);
    if (this.#at - from > NUMBER_CHARS_MAX) return undefined;
    const text = this.#text(from, this.#at);
    return /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/.test(text) ? integerOf(text) : undefined;
  }

  #open(bracket: number): void {
    if (this.#peek() !== bracket) {
      throw this.#syntaxProblem(this.#at, `unexpected token ${this.#token(this.#at)}`);
    }
    this.#at++;
  }

  #count(): void {
    if (++this.#values > JSON_VALUES_MAX) throw new JsonError('too many values in one request');
  }

  /** The next non-whitespace byte, or 0 at the end. */
  #peek(): number {
    const byte = this.#at < this.#end ? (this.#in[this.#at] as number) : 0;
    if (byte > 0x20) return byte;
    this.#at = skipBlanks(this.#in, this.#at, this.#end);
    return this.#at < this.#end ? (this.#in[this.#at] as number) : 0;
  }

  #grow(moreBytes: number): void {
    const larger = new Uint8Array(Math.max(2 * this.#out.length, this.#o + moreBytes));
    larger.set(this.#out.subarray(0, this.#o));
    this.#out = larger;
  }

  #latin1(from: number, to: number): string {
    return Buffer.from(this.#in.buffer, this.#in.byteOffset + from, to - from).toString('latin1');
  }

  /** Decodes a quoted string whose syntax has been checked. */
  #text(from: number, to: number): string {
    const source = this.#in.subarray(from, to);
    if (!isUtf8(source)) throw this.#syntaxProblem(from, 'invalid UTF-8 in string');
    const written = Buffer.from(source);
    const text = JSON.parse(written.toString('utf8')) as string;
    // A lone surrogate can only come from an escape.
    if (!written.includes('\\u') || !/\p{Surrogate}/u.test(text)) return text;
    throw this.#syntaxProblem(from, 'invalid escape code in string');
  }

  /** A placeholder: the full syntax check in `read` produces the precise error. */
  #malformed(): JsonError {
    return new JsonError('proto: syntax error');
  }

  #refused(field: JsonField, from: number = this.#at): JsonError {
    return this.#problem(from, `invalid value for ${field.kind} field ${field.jsonName}: `, '');
  }

  /** An error that quotes the token at `offset`. */
  #problem(offset: number, before: string, after: string): JsonError {
    const text = `${before}${this.#token(offset)}${after}`;
    return new JsonError(`proto: (${this.#position(offset)}): ${text}`);
  }

  #syntaxProblem(offset: number, text: string): JsonError {
    return new JsonError(`proto: syntax error (${this.#position(offset)}): ${text}`);
  }

  #position(offset: number): string {
    let line = 1;
    let column = 1;
    for (let i = this.#start; i < offset; i++) {
      const byte = this.#in[i] as number;
      if (byte === 0x0a) {
        line++;
        column = 1;
      } else if ((byte & 0xc0) !== 0x80) {
        // Characters are counted, not bytes.
        column++;
      }
    }
    return `line ${line}:${column}`;
  }

  #token(offset: number): string {
    const byte = this.#in[offset] ?? 0;
    if (byte === OBJECT || byte === ARRAY) return String.fromCharCode(byte);
    const to = endOfValue(this.#in, offset, this.#end);
    const text = Buffer.from(this.#in.subarray(offset, Math.min(to, offset + QUOTED_CHARS_MAX)));
    return `${text.toString('utf8')}${to > offset + QUOTED_CHARS_MAX ? '...' : ''}`;
  }
}

/** The decoded size, assuming valid base64. */
function base64Size(bytes: Uint8Array, from: number, to: number): number {
  let end = to;
  while (end > from && end > to - 2 && bytes[end - 1] === 0x3d) end--;
  return Math.floor(((end - from) * 3) / 4);
}

function isNumberStart(byte: number | undefined): boolean {
  return byte === MINUS || (byte !== undefined && byte >= 0x30 && byte <= 0x39);
}

function isDelimiter(byte: number | undefined): boolean {
  if (byte === undefined) return true;
  return byte === COMMA || byte === OBJECT_END || byte === ARRAY_END || byte <= 0x20;
}

function isInRange({ kind }: JsonField, value: bigint): boolean {
  if (kind === 'uint32') return value >= 0n && value <= 0xffffffffn;
  if (kind === 'uint64') return value >= 0n && value <= UINT64_MAX;
  return value >= INT64_MIN && value <= INT64_MAX;
}
