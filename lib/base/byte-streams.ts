// Reads the start of a stream of bytes, or all of it within a limit.

import { concatBytes, EMPTY_BYTES } from './bytes.ts';

/** Undefined for more than `bytesMax` bytes, of which the rest is not read. */
export async function readAtMost(
  pieces: AsyncIterable<Uint8Array>,
  bytesMax: number,
): Promise<Uint8Array | undefined> {
  const parts: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const part of pieces) {
    sizeBytes += part.length;
    if (sizeBytes > bytesMax) return undefined;
    parts.push(part);
  }
  return concatBytes(parts);
}

/** At least `sizeBytes` of a stream, if it has them, and the whole stream again. */
export async function peek(
  source: AsyncIterator<Uint8Array>,
  sizeBytes: number,
): Promise<{ head: Uint8Array; chunks: AsyncIterable<Uint8Array> }> {
  let head = EMPTY_BYTES;
  while (head.length < sizeBytes) {
    const next = await source.next();
    if (next.done === true) break;
    head = concatBytes([head, next.value]);
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    if (head.length > 0) yield head;
    yield* { [Symbol.asyncIterator]: () => source };
  }
  return { head, chunks: chunks() };
}
