// Reads text as editors save it: UTF-8, or UTF-16 with a byte order mark.
import { readFile } from 'node:fs/promises';
import { readNamedFile } from './files.ts';

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** By the byte order mark, which TextDecoder removes but does not follow. */
export function encodingOf([a, b]: Uint8Array): TextEncoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  return a === 0xfe && b === 0xff ? 'utf-16be' : 'utf-8';
}

/** Without the byte order mark, and with "\n" for Windows' line endings. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll('\r\n', '\n');
}

/** Every error names the file. */
export function readTextFile(path: string, bytesMax?: number): string {
  return decodeText(readNamedFile(path, bytesMax));
}

/** A PEM file as OpenSSL takes it. Anything else, such as DER or a raw key, keeps its bytes. */
export function readPemFile(path: string): Buffer {
  return pemOf(readNamedFile(path));
}

/** The same off the event loop. */
export async function loadPemFile(path: string): Promise<Buffer> {
  return pemOf(
    await readFile(path).catch((error) => Promise.reject(Object.assign(error, { path }))),
  );
}

function pemOf(bytes: Buffer): Buffer {
  const text = decodeText(bytes);
  return text.includes('-----BEGIN ') ? Buffer.from(text) : bytes;
}
