// Converts between bytes and the text that people read and type. Bytes of a key that are not
// printable UTF-8 are written as \xNN, in both directions.
import type { Binary } from '../server/console/api.ts';

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function encodeText(text: string): Binary {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

export function toBytes(bytes: Binary): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));
}

/** Undefined unless the bytes are UTF-8 with no control characters but white space. */
export function maybeText(bytes: Binary): string | undefined {
  if (!/[^ -~]/.test(bytes)) return bytes;
  try {
    const text = UTF8.decode(toBytes(bytes));
    return /[^\P{Cc}\t\r\n]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

export function hexOf(byte: Binary): string {
  return byte.charCodeAt(0).toString(16).padStart(2, '0');
}

/** A space at either end, and any other kind of space, would not be seen: it is escaped too. */
export function showKey(key: Binary): string {
  return key.replace(/\\(?=x)|^ | $|[^ -~]+/g, (bytes) => {
    const text = maybeText(bytes);
    return (
      text?.replace(/[\\\p{C}\p{Z}]/gu, (hidden) => escaped(encodeText(hidden))) ?? escaped(bytes)
    );
  });
}

function escaped(bytes: Binary): string {
  return Array.from(bytes, (byte) => `\\x${hexOf(byte)}`).join('');
}

export function parseKey(typed: string): Binary {
  return encodeText(typed).replace(/\\x([\da-fA-F]{2})/g, (_, hex) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
