// Converts an encoded response to JSON in chunks, so that a large response does not block other
// requests. Follows Go's protojson, with the names of the .proto files and without zero values
// (encoding/protojson/encode.go).

import { Reader } from '../reader.ts';
import { encodeBase64 } from './base64.ts';
import type { JsonField, JsonMessage } from './descriptor.ts';

/** A response is printed in chunks of about this many characters, one per turn, taking 1 ms. */
export const PRINTED_CHARS_AT_ONCE: number = 256 * 1024;

/** A message, or a list in one, that is being printed. */
interface Level {
  readonly type: JsonMessage;
  readonly end: number;
  /** The repeated field whose list is open. */
  list: JsonField | undefined;
  isEmpty: boolean;
}

export interface PrintOptions {
  /** Go escapes HTML characters in streamed responses (json.Marshal of a map). */
  readonly escapesHtml: boolean;
}

const TWO_32 = 4294967296;

export class JsonPrinter {
  #reader: Reader;
  /** Bytes of the message before those of the reader. */
  #offset = 0;
  readonly #escapesHtml: boolean;
  readonly #levels: Level[] = [];
  #text = '';

  /**
   * The bytes must come from this server, so malformed input is a bug. If they are only the start
   * of a message of `sizeBytes`, the rest is given to `append`.
   */
  constructor(
    type: JsonMessage,
    bytes: Uint8Array,
    { escapesHtml }: PrintOptions,
    sizeBytes: number = bytes.length,
  ) {
    this.#reader = new Reader(bytes, 0, bytes.length);
    this.#escapesHtml = escapesHtml;
    this.#push(type, sizeBytes);
  }

  get isDone(): boolean {
    return this.#levels.length === 0;
  }

  /** True when it cannot go on before `append`. */
  get needsBytes(): boolean {
    const { pos, limit } = this.#reader;
    return pos >= limit && this.#offset + pos < (this.#levels.at(-1)?.end ?? 0);
  }

  /** The next bytes, once they are needed. Only a nested message may be divided between calls. */
  append(bytes: Uint8Array): void {
    this.#offset += this.#reader.limit;
    this.#reader = new Reader(bytes, 0, bytes.length);
  }

  /** The next part: the whole text of most messages. */
  next(): string {
    const reader = this.#reader;
    while (this.#levels.length > 0 && this.#text.length < PRINTED_CHARS_AT_ONCE) {
      const level = this.#levels[this.#levels.length - 1] as Level;
      if (this.#offset + reader.pos >= level.end) {
        this.#text += level.list === undefined ? '}' : ']}';
        this.#levels.pop();
      } else if (reader.pos < reader.limit) {
        this.#field(level);
      } else break;
    }
    const text = this.#text;
    this.#text = '';
    return text;
  }

  #push(type: JsonMessage, end: number): void {
    this.#text += '{';
    this.#levels.push({ type, end, list: undefined, isEmpty: true });
  }

  #field(level: Level): void {
    const reader = this.#reader;
    const tag = reader.tag();
    const field = level.type.byNumber[tag >>> 3];
    if (field === undefined || field.tag !== tag) {
      reader.skip(tag);
      return;
    }
    if (field.kind === 'message') {
      this.#name(level, field);
      const sizeBytes = reader.uint32();
      this.#push(field.message as JsonMessage, this.#offset + reader.pos + sizeBytes);
      return;
    }
    const value = this.#scalar(field);
    if (value === '') return;
    this.#name(level, field);
    this.#text += value;
  }

  /** Prints the separator and name before a value. In a list, only the first value has a name. */
  #name(level: Level, field: JsonField): void {
    if (level.list === field) {
      this.#text += ',';
      return;
    }
    let before = level.isEmpty ? '' : ',';
    if (level.list !== undefined) before = '],';
    this.#text += before + field.printed;
    level.isEmpty = false;
    level.list = field.isRepeated ? field : undefined;
    if (field.isRepeated) this.#text += '[';
  }

  /** The value's text. Returns "" for a zero value, except in lists. */
  #scalar(field: JsonField): string {
    const reader = this.#reader;
    const showsZero = field.isRepeated;
    switch (field.kind) {
      case 'bytes': {
        const end = reader.end();
        const from = reader.pos;
        reader.pos = end;
        return end > from || showsZero ? `"${encodeBase64(reader.bytes, from, end)}"` : '';
      }
      case 'string': {
        const text = reader.string();
        return text !== '' || showsZero ? printString(text, this.#escapesHtml) : '';
      }
      case 'bool':
        return reader.bool() ? 'true' : showsZero ? 'false' : '';
      case 'enum': {
        const value = reader.int32();
        if (value === 0 && !showsZero) return '';
        const name = field.names[value];
        return name === undefined ? String(value) : `"${name}"`;
      }
      case 'uint32': {
        const value = reader.uint32();
        return value !== 0 || showsZero ? String(value) : '';
      }
      default: {
        reader.varint();
        const { lo, hi } = reader;
        if (lo === 0 && hi === 0 && !showsZero) return '';
        return `"${print64(lo, hi, field.kind === 'int64')}"`;
      }
    }
  }
}

/** A JSON string as protojson writes it, with its quotes. */
export function printString(text: string, escapesHtml = false): string {
  const printed = JSON.stringify(text);
  if (!escapesHtml) return printed;
  return printed.replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * Caches the text of cluster, member and lease IDs, which recur and are slow to format. Each slot
 * holds the most recent ID.
 */
const ID_SLOTS = 256;
const idLo: Int32Array = new Int32Array(ID_SLOTS);
const idHi: Int32Array = new Int32Array(ID_SLOTS);
const idTexts: string[] = new Array<string>(ID_SLOTS).fill('0');

/** The decimal text of 64 bits. */
function print64(lo: number, hi: number, isSigned: boolean): string {
  if (hi === 0) return String(lo >>> 0);
  if (hi > 0 && hi < 0x200000) return String(hi * TWO_32 + (lo >>> 0));
  if (hi < 0 && isSigned) {
    return BigInt.asIntN(64, (BigInt(hi) << 32n) | BigInt(lo >>> 0)).toString();
  }
  const slot = lo & (ID_SLOTS - 1);
  if (idLo[slot] !== lo || idHi[slot] !== hi) {
    idLo[slot] = lo;
    idHi[slot] = hi;
    idTexts[slot] = ((BigInt(hi >>> 0) << 32n) | BigInt(lo >>> 0)).toString();
  }
  return idTexts[slot] as string;
}
