// Base64 as JSON strings carry it: both alphabets, padded or not, and nothing else. The fast ways
// know the standard one only.

const STANDARD = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** What a byte of the text stands for, 64 for what it must not be. */
const VALUES: Uint8Array = new Uint8Array(256).fill(64);
for (let i = 0; i < 64; i++) VALUES[STANDARD.charCodeAt(i)] = i;

const PADDING = 0x3d;
const DASH = 0x2d;
const UNDERSCORE = 0x5f;
const PLUS = 0x2b;
const SLASH = 0x2f;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** Bytes from this length on are encoded natively: below it, entering that code costs more. */
const NATIVE_BYTES_MIN = 24;

/**
 * Decodes text[from..to) to `out` at `offset`, where there is room for three quarters of it.
 * Answers the offset behind it, or -1 for anything unusual, which `decodeAnyBase64` judges.
 */
export function decodeBase64(
  text: Uint8Array,
  from: number,
  to: number,
  out: Uint8Array,
  offset: number,
): number {
  let end = to;
  if ((to - from) % 4 === 0 && end > from && text[end - 1] === PADDING) {
    end -= text[end - 2] === PADDING ? 2 : 1;
  }
  if ((end - from) % 4 === 1) return -1;
  let o = offset;
  let at = from;
  let seen = 0;
  const whole = end - ((end - from) % 4);
  while (at < whole) {
    const a = VALUES[text[at] as number] as number;
    const b = VALUES[text[at + 1] as number] as number;
    const c = VALUES[text[at + 2] as number] as number;
    const d = VALUES[text[at + 3] as number] as number;
    seen |= a | b | c | d;
    out[o] = (a << 2) | (b >> 4);
    out[o + 1] = (b << 4) | (c >> 2);
    out[o + 2] = (c << 6) | d;
    o += 3;
    at += 4;
  }
  if (at < end) {
    const a = VALUES[text[at] as number] as number;
    const b = VALUES[text[at + 1] as number] as number;
    const c = at + 2 < end ? (VALUES[text[at + 2] as number] as number) : 0;
    seen |= a | b | c;
    out[o++] = (a << 2) | (b >> 4);
    if (at + 2 < end) out[o++] = (b << 4) | (c >> 2);
  }
  return seen < 64 ? o : -1;
}

/**
 * Go's rules for what is unusual (protojson/decode.go unmarshalBytes): line breaks are passed over,
 * and "-" or "_" anywhere decides for the alphabet of URLs. Undefined for what is no base64.
 */
export function decodeAnyBase64(text: string): Uint8Array | undefined {
  const plain = Buffer.from(text, 'utf8');
  const isPadded = plain.length % 4 === 0;
  const isUrl = plain.includes(DASH) || plain.includes(UNDERSCORE);
  let length = 0;
  for (let i = 0; i < plain.length; i++) {
    const byte = plain[i] as number;
    if (byte === LINE_FEED || byte === CARRIAGE_RETURN) continue;
    plain[length++] = isUrl ? fromUrlAlphabet(byte) : byte;
  }
  if (isPadded ? length % 4 !== 0 : plain[length - 1] === PADDING) return undefined;
  const out = new Uint8Array(Math.ceil((length * 3) / 4) + 3);
  const end = decodeBase64(plain, 0, length, out, 0);
  return end === -1 ? undefined : out.subarray(0, end);
}

/** In the alphabet of URLs the two characters of the other one mean nothing. */
function fromUrlAlphabet(byte: number): number {
  if (byte === DASH) return PLUS;
  if (byte === UNDERSCORE) return SLASH;
  return byte === PLUS || byte === SLASH ? 0 : byte;
}

/** The text of bytes[from..to). */
export function encodeBase64(bytes: Uint8Array, from: number, to: number): string {
  if (to - from >= NATIVE_BYTES_MIN) {
    return Buffer.from(bytes.buffer, bytes.byteOffset + from, to - from).toString('base64');
  }
  let text = '';
  let at = from;
  while (at + 2 < to) {
    const a = bytes[at] as number;
    const b = bytes[at + 1] as number;
    const c = bytes[at + 2] as number;
    text += (PAIRS[(a << 4) | (b >> 4)] as string) + PAIRS[((b & 15) << 8) | c];
    at += 3;
  }
  if (at + 1 === to) text += `${PAIRS[(bytes[at] as number) << 4]}==`;
  else if (at + 2 === to) {
    const a = bytes[at] as number;
    const b = bytes[at + 1] as number;
    text += `${PAIRS[(a << 4) | (b >> 4)]}${STANDARD[(b & 15) << 2]}=`;
  }
  return text;
}

/** Two characters at a time, by the twelve bits they stand for. */
const PAIRS: readonly string[] = Array.from(
  { length: 4096 },
  (_none, bits) => `${STANDARD[bits >> 6]}${STANDARD[bits & 63]}`,
);
