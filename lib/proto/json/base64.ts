// Strict base64 for JSON strings: the standard or URL alphabet, with or without padding. The fast
// paths handle only the standard alphabet.

const STANDARD = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** The value of each character, or 64 if it is invalid. */
const VALUES: Uint8Array = new Uint8Array(256).fill(64);
for (let i = 0; i < 64; i++) VALUES[STANDARD.charCodeAt(i)] = i;

const PADDING = 0x3d;

/** Inputs of at least this length are encoded natively. For shorter ones the call costs more. */
const NATIVE_BYTES_MIN = 24;

/**
 * Decodes text[from..to) into `out` at `offset`, which needs space for three quarters of the
 * length. Returns the end offset, or -1 for unusual input, which `decodeAnyBase64` handles.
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
 * Follows Go's rules (protojson/decode.go unmarshalBytes): line breaks are skipped, and any "-" or
 * "_" selects the URL alphabet. Returns undefined for invalid base64.
 */
export function decodeAnyBase64(text: string): Uint8Array | undefined {
  // The decoder skips these too.
  if (/[ \t\f]/.test(text)) return undefined;
  const isPadded = text.length % 4 === 0;
  const hasPadding = text.includes('=');
  if (hasPadding && !isPadded) return undefined;
  try {
    const alphabet = /[-_]/.test(text) ? 'base64url' : 'base64';
    const bytes = Uint8Array.fromBase64(text, { alphabet });
    return isPadded && !hasPadding && bytes.length % 3 !== 0 ? undefined : bytes;
  } catch {
    return undefined;
  }
}

/** Encodes bytes[from..to). */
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

/** The two characters for each 12-bit value. */
const PAIRS: readonly string[] = Array.from(
  { length: 4096 },
  (_none, bits) => `${STANDARD[bits >> 6]}${STANDARD[bits & 63]}`,
);
