// Formats values as Go does: quoted strings, hexadecimal IDs and human-readable sizes.
import { isUtf8 } from 'node:buffer';

/** Go prints letters, marks, numbers, punctuation, symbols and the plain space as they are. */
const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]|["\\]/gu;

/** In Latin-1: bytes with the shape of a UTF-8 character, or one that is not plain ASCII. */
const SPECIAL_BYTES =
  /[\xc0-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf7][\x80-\xbf]{3}|[^ !#-[\]-~]/g;

const ESCAPES: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

/** Go's %q. Bytes that are not UTF-8 are written as \xNN. */
export function quoted(text: string | Uint8Array): string {
  if (typeof text === 'string') return `"${text.replace(UNPRINTABLE, escaped)}"`;
  const bytes = Buffer.from(text.buffer, text.byteOffset, text.length);
  if (isUtf8(bytes)) return quoted(bytes.toString());
  return `"${bytes.toString('latin1').replace(SPECIAL_BYTES, escapedBytes)}"`;
}

function escaped(char: string): string {
  const known = ESCAPES[char];
  if (known !== undefined) return known;
  const code = char.codePointAt(0) ?? 0;
  if (code < 0x20 || code === 0x7f) return `\\x${hex(code, 2)}`;
  return code > 0xffff ? `\\U${hex(code, 8)}` : `\\u${hex(code, 4)}`;
}

function escapedBytes(latin1: string): string {
  if (latin1.length === 1) return ESCAPES[latin1] ?? `\\x${hex(latin1.charCodeAt(0), 2)}`;
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString().replace(UNPRINTABLE, escaped);
  return [...latin1].map(escapedBytes).join('');
}

/** Go's %x of a uint64. */
export function hexId(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}

/** Go's %016x of an int64: a negative one has its sign. */
export function hexLease(id: bigint): string {
  const text = (id < 0n ? -id : id).toString(16);
  return id < 0n ? `-${text.padStart(15, '0')}` : text.padStart(16, '0');
}

/** Each byte as \xNN. */
export function escapedHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => `\\x${hex(byte, 2)}`).join('');
}

/** A size in decimal units: "25 kB". etcd: go-humanize. */
export function humanSize(sizeBytes: number): string {
  if (sizeBytes < 10) return `${sizeBytes} B`;
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB'];
  const exponent = Math.floor(Math.log(sizeBytes) / Math.log(1000));
  const value = Math.floor((sizeBytes / 1000 ** exponent) * 10 + 0.5) / 10;
  const digits = value < 10 ? value.toFixed(1) : String(roundHalfToEven(value));
  return `${digits} ${units[exponent] ?? ''}`;
}

/** Go's %.0f: 20.5 becomes 20, 21.5 becomes 22. */
function roundHalfToEven(value: number): number {
  const floor = Math.floor(value);
  if (value - floor !== 0.5) return Math.round(value);
  return floor % 2 === 0 ? floor : floor + 1;
}

/** Go's %v of strings: [a b]. */
export function listText(list: readonly string[]): string {
  return `[${list.join(' ')}]`;
}

function hex(code: number, width: number): string {
  return code.toString(16).padStart(width, '0');
}
