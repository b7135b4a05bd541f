// Owns the way between bytes and what people read and type. Bytes of a key that are no printable
// UTF-8 are written as \xNN, in both directions.
import type { Binary } from '../server/console/api.ts';

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function encodeText(text: string): Binary {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

/** Undefined unless the bytes are UTF-8 with no control characters but white space. */
export function maybeText(bytes: Binary): string | undefined {
  if (!/[^ -~]/.test(bytes)) return bytes;
  try {
    const text = UTF8.decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
    return /[^\P{Cc}\t\r\n]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

export function hexOf(byte: Binary): string {
  return byte.charCodeAt(0).toString(16).padStart(2, '0');
}

export function showKey(key: Binary): string {
  return key.replace(/\\(?=x)|[^ -~]+/g, (bytes) => {
    const text = maybeText(bytes);
    if (text !== undefined && !/[\\\p{C}]/u.test(text)) return text;
    return Array.from(bytes, (byte) => `\\x${hexOf(byte)}`).join('');
  });
}

export function parseKey(typed: string): Binary {
  return encodeText(typed).replace(/\\x([\da-fA-F]{2})/g, (_, hex) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
