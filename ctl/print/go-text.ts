// Formats values as Go does: quoted strings, hexadecimal IDs and human-readable sizes.
import { isAscii, isUtf8 } from 'node:buffer';

/** Go prints letters, marks, numbers, punctuation, symbols and the plain space as they are. */
const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]|["\\]/gu;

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

/** The longest form of a byte is \xNN. */
const LONGEST_FORM_BYTES = 4;

/** The form of each byte that is not part of a longer character. */
const BYTE_FORMS: readonly Uint8Array[] = Array.from({ length: 256 }, (_, byte) =>
  Buffer.from(byte < 0x80 ? escapedText(String.fromCharCode(byte)) : `\\x${hex(byte, 2)}`),
);

/** Go's %q. Bytes that are not UTF-8 are written as \xNN. */
export function quoted(text: string | Uint8Array): string {
  if (typeof text === 'string') return `"${escapedText(text)}"`;
  const bytes = Buffer.from(text.buffer, text.byteOffset, text.length);
  if (!isAscii(bytes) && isUtf8(bytes)) return quoted(bytes.toString());
  const out = Buffer.allocUnsafe(LONGEST_FORM_BYTES * bytes.length);
  let end = 0;
  for (let at = 0, size = 0; at < bytes.length; at += size) {
    size = characterSize(bytes, at);
    if (size > 1) end += out.write(escapedText(bytes.toString('utf8', at, at + size)), end);
    else {
      const form = BYTE_FORMS[bytes[at] as number] as Uint8Array;
      for (let i = 0; i < form.length; i++) out[end++] = form[i] as number;
    }
  }
  return `"${out.toString('utf8', 0, end)}"`;
}

function escapedText(text: string): string {
  return text.replace(UNPRINTABLE, escaped);
}

/** 1 for a byte that begins no valid character. */
function characterSize(bytes: Uint8Array, at: number): number {
  const lead = bytes[at] as number;
  if (lead < 0xc2 || ((bytes[at + 1] ?? 0) & 0xc0) !== 0x80) return 1;
  const size = Math.clz32(~(lead << 24));
  return size === 2 || isUtf8(bytes.subarray(at, at + size)) ? size : 1;
}

function escaped(char: string): string {
  const known = ESCAPES[char];
  if (known !== undefined) return known;
  const code = char.codePointAt(0) ?? 0;
  if (code < 0x20 || code === 0x7f) return `\\x${hex(code, 2)}`;
  return code > 0xffff ? `\\U${hex(code, 8)}` : `\\u${hex(code, 4)}`;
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
