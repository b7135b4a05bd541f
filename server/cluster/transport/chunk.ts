// Frames a chunk of an HTTP/1.1 body (RFC 9112 7.1): hexadecimal length, CRLF, content, CRLF.

import { broken } from '../../../lib/base/assert.ts';
import { allocateBytes } from '../../../lib/base/slab.ts';

const CR = 0x0d;
const LF = 0x0a;
/** The CRLF after a chunk's content. */
export const LINE_END_BYTES = 2;

/** A frame with space for its content. */
export interface Chunk {
  /** The whole frame. */
  readonly bytes: Uint8Array;
  /** Where its content begins. */
  readonly start: number;
}

/**
 * Allocates a chunk for `sizeBytes` of content, at least 1 because an empty chunk ends the body.
 * `insertedBytes` of that content are sent from other buffers and get no space here.
 */
export function allocateChunk(sizeBytes: number, insertedBytes: number): Chunk {
  if (sizeBytes <= 0) broken(`a chunk of ${sizeBytes} bytes`);
  const digits = sizeBytes.toString(16);
  const start = digits.length + LINE_END_BYTES;
  const end = start + sizeBytes - insertedBytes;
  const bytes = allocateBytes(end + LINE_END_BYTES);
  for (let i = 0; i < digits.length; i++) bytes[i] = digits.charCodeAt(i);
  writeLineEnd(bytes, digits.length);
  writeLineEnd(bytes, end);
  return { bytes, start };
}

function writeLineEnd(bytes: Uint8Array, offset: number): void {
  bytes[offset] = CR;
  bytes[offset + 1] = LF;
}
