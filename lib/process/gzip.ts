// Compresses backups and archives with gzip, which every system can read. The work runs
// on the thread pool.

import { pipeline, Readable } from 'node:stream';
import { createGunzip, createGzip } from 'node:zlib';
import { peek } from '../base/byte-streams.ts';
import { GZIP_CHUNK_BYTES, GZIP_LEVEL } from './limits.ts';

type Pieces = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** The magic number and the method. Neither a snapshot nor a file of an archive begins so. */
const MAGIC: readonly number[] = [0x1f, 0x8b, 0x08];

export class GzipError extends Error {
  override readonly name: string = 'GzipError';
}

export function isGzip(head: Uint8Array): boolean {
  return MAGIC.every((byte, i) => head[i] === byte);
}

/** A piece must not change once it is handed over. Errors of the source pass through. */
export function gzipped(plain: Pieces): AsyncIterable<Uint8Array> {
  const gzip = createGzip({ level: GZIP_LEVEL, chunkSize: GZIP_CHUNK_BYTES });
  return pipeline(Readable.from(plain, { objectMode: false }), gzip, () => undefined);
}

/**
 * Decompresses what is gzip, and passes anything else on. Throws GzipError. Damage may show only at
 * the end, so the caller must publish nothing before then.
 */
export async function* gunzipped(
  name: string,
  stored: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const source = stored[Symbol.asyncIterator]();
  try {
    const { head, chunks } = await peek(source, MAGIC.length);
    if (!isGzip(head)) return yield* chunks;
    const gunzip = createGunzip({ chunkSize: GZIP_CHUNK_BYTES });
    yield* pipeline(Readable.from(chunks, { objectMode: false }), gunzip, () => undefined);
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause && String(cause.code).startsWith('Z_')))
      throw cause;
    throw new GzipError(`${name} is damaged: its gzip data is truncated or altered`, { cause });
  } finally {
    await source.return?.();
  }
}
