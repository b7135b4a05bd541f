// Finds the end of a JSON value, and reports syntax errors. Builds no values and does not recurse,
// so any input takes linear time. Messages match Go's encoding/json (scanner.go), which parses
// every body in etcd's gateway first.

import { JsonError } from './json-error.ts';

/** Nesting depth of objects and arrays. Go: encoding/json/scanner.go maxNestingDepth. */
export const JSON_DEPTH_MAX = 10_000;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const OBJECT = 0x7b;
const ARRAY = 0x5b;
const MINUS = 0x2d;
/** The distance in ASCII from an opening bracket to its closing bracket. */
const TO_CLOSING = 2;
const ZERO = 0x30;

/** The stack of open containers: OBJECT or ARRAY. Shared, since this code is synchronous. */
const open: Uint8Array = new Uint8Array(JSON_DEPTH_MAX + 1);

/** The offset of the first non-whitespace byte at or after `from`. */
export function skipBlanks(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  while (at < end) {
    const byte = bytes[at] as number;
    if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return at;
    at++;
  }
  return at;
}

/** The offset after the value that begins at `from`. Throws JsonError if it is invalid. */
export function endOfValue(bytes: Uint8Array, from: number, end: number): number {
  let depth = 0;
  let at = from;
  for (;;) {
    at = skipBlanks(bytes, at, end);
    const byte = bytes[at];
    if (at >= end) throw unexpectedEnd();
    if (byte === OBJECT || byte === ARRAY) {
      if (depth === JSON_DEPTH_MAX) throw new JsonError('exceeded max depth');
      open[depth++] = byte;
      at = skipBlanks(bytes, at + 1, end);
      if (at < end && bytes[at] === byte + TO_CLOSING) {
        at++;
        depth--;
      } else if (byte === OBJECT) {
        at = endOfKey(bytes, at, end);
        continue;
      } else {
        continue;
      }
    } else {
      at = endOfScalar(bytes, at, end);
    }
    // A value has ended, which may also end its containers.
    for (;;) {
      if (depth === 0) return at;
      at = skipBlanks(bytes, at, end);
      if (at >= end) throw unexpectedEnd();
      const next = bytes[at] as number;
      const around = open[depth - 1] as number;
      if (next === around + TO_CLOSING) {
        at++;
        depth--;
        continue;
      }
      if (next !== COMMA) {
        const where = around === OBJECT ? 'after object key:value pair' : 'after array element';
        throw invalid(next, where);
      }
      at++;
      if (around === OBJECT) at = endOfKey(bytes, skipBlanks(bytes, at, end), end);
      break;
    }
  }
}

/** The offset after a key and its colon. */
function endOfKey(bytes: Uint8Array, from: number, end: number): number {
  if (from >= end) throw unexpectedEnd();
  if (bytes[from] !== QUOTE) {
    throw invalid(bytes[from] as number, 'looking for beginning of object key string');
  }
  const at = skipBlanks(bytes, endOfString(bytes, from, end), end);
  if (at >= end) throw unexpectedEnd();
  if (bytes[at] !== COLON) throw invalid(bytes[at] as number, 'after object key');
  return at + 1;
}

function endOfScalar(bytes: Uint8Array, from: number, end: number): number {
  const byte = bytes[from] as number;
  if (byte === QUOTE) return endOfString(bytes, from, end);
  if (byte === MINUS || isDigit(byte)) return endOfNumber(bytes, from, end);
  if (byte === 0x74) return endOfWord(bytes, from, end, 'true');
  if (byte === 0x66) return endOfWord(bytes, from, end, 'false');
  if (byte === 0x6e) return endOfWord(bytes, from, end, 'null');
  throw invalid(byte, 'looking for beginning of value');
}

/** The offset after the string whose opening quote is at `from`. */
export function endOfString(bytes: Uint8Array, from: number, end: number): number {
  let at = from + 1;
  while (at < end) {
    const byte = bytes[at] as number;
    if (byte === QUOTE) return at + 1;
    if (byte < 0x20) throw invalid(byte, 'in string literal');
    at = byte === BACKSLASH ? endOfEscape(bytes, at + 1, end) : at + 1;
  }
  throw unexpectedEnd();
}

/** Characters that may follow a backslash, other than "u". */
const IS_ESCAPED: Uint8Array = new Uint8Array(256);
for (const character of 'bfnrt\\/"') IS_ESCAPED[character.charCodeAt(0)] = 1;

function endOfEscape(bytes: Uint8Array, from: number, end: number): number {
  if (from >= end) throw unexpectedEnd();
  const byte = bytes[from] as number;
  if (byte !== 0x75) {
    if (IS_ESCAPED[byte] !== 1) throw invalid(byte, 'in string escape code');
    return from + 1;
  }
  for (let i = 1; i <= 4; i++) {
    if (from + i >= end) throw unexpectedEnd();
    const digit = bytes[from + i] as number;
    const isHex = isDigit(digit) || ((digit | 0x20) >= 0x61 && (digit | 0x20) <= 0x66);
    if (!isHex) throw invalid(digit, 'in \\u hexadecimal character escape');
  }
  return from + 5;
}

/** The offset after the number that begins at `from`. */
export function endOfNumber(bytes: Uint8Array, from: number, end: number): number {
  let at = bytes[from] === MINUS ? from + 1 : from;
  mustBeDigit(bytes, at, end, 'in numeric literal');
  at = bytes[at] === ZERO ? at + 1 : endOfDigits(bytes, at, end);
  if (at < end && bytes[at] === 0x2e) {
    mustBeDigit(bytes, at + 1, end, 'after decimal point in numeric literal');
    at = endOfDigits(bytes, at + 1, end);
  }
  if (at < end && ((bytes[at] as number) | 0x20) === 0x65) {
    at++;
    if (bytes[at] === 0x2b || bytes[at] === MINUS) at++;
    mustBeDigit(bytes, at, end, 'in exponent of numeric literal');
    at = endOfDigits(bytes, at, end);
  }
  return at;
}

function endOfDigits(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  while (at < end && isDigit(bytes[at] as number)) at++;
  return at;
}

function mustBeDigit(bytes: Uint8Array, at: number, end: number, where: string): void {
  if (at >= end) throw unexpectedEnd();
  if (!isDigit(bytes[at] as number)) throw invalid(bytes[at] as number, where);
}

function endOfWord(bytes: Uint8Array, from: number, end: number, word: string): number {
  for (let i = 1; i < word.length; i++) {
    if (from + i >= end) throw unexpectedEnd();
    if (bytes[from + i] !== word.charCodeAt(i)) {
      const where = `in literal ${word} (expecting '${word[i]}')`;
      throw invalid(bytes[from + i] as number, where);
    }
  }
  return from + word.length;
}

function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= 0x39;
}

function unexpectedEnd(): JsonError {
  return new JsonError('unexpected EOF');
}

function invalid(byte: number, where: string): JsonError {
  return new JsonError(`invalid character ${printByte(byte)} ${where}`);
}

/** As Go's quoteChar: between single quotes, with the escapes of a Go string. */
function printByte(byte: number): string {
  if (byte === 0x27) return "'\\''";
  if (byte === QUOTE) return "'\"'";
  const known = ESCAPES[byte];
  if (known !== undefined) return `'${known}'`;
  const isPrinted = (byte >= 0x20 && byte < 0x7f) || (byte > 0xa0 && byte !== 0xad);
  if (isPrinted) return `'${String.fromCharCode(byte)}'`;
  const hex = byte.toString(16);
  return byte < 0x80 ? `'\\x${hex.padStart(2, '0')}'` : `'\\u${hex.padStart(4, '0')}'`;
}

const ESCAPES: Readonly<Record<number, string>> = {
  7: '\\a',
  8: '\\b',
  9: '\\t',
  10: '\\n',
  11: '\\v',
  12: '\\f',
  13: '\\r',
  92: '\\\\',
};
