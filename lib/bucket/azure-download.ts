// Continues a download from Azure for as long as it makes progress. The SDK's own resuming is off,
// because it appends any response unchecked, and gives up after five times.

import { Readable } from 'node:stream';
import type { BlobDownloadResponseParsed, BlockBlobClient } from '@azure/storage-blob';
import { must } from '../base/assert.ts';
import { explained } from './azure-error.ts';
import { isSameEtag } from './etag.ts';
import { ATTEMPTS_MAX, PROGRESS_BYTES_MIN } from './limits.ts';

export interface Download {
  readonly blob: BlockBlobClient;
  /** The blob's address, for errors. */
  readonly place: string;
  readonly closed: AbortSignal;
}

/** The blob as the first response describes it. */
interface Version {
  readonly sizeBytes: number;
  readonly etag: string;
}

/** The whole blob. */
export async function resumable(download: Download): Promise<Readable> {
  const first = await download.blob.download(0, undefined, { maxRetryRequests: 0 });
  const body = bodyOf(first);
  const { contentLength: sizeBytes = Number.NaN, etag = '' } = first;
  if (Number.isNaN(sizeBytes)) refuse(body, 'the answer has no Content-Length');
  const whole = Readable.from(piecesOf(download, { sizeBytes, etag }, body), { objectMode: false });
  return whole.once('close', () => body.destroy());
}

/** A body may break before it is read. Its reader then meets the error. */
function bodyOf({ readableStreamBody }: BlobDownloadResponseParsed): Readable {
  // The SDK's type is wider than its stream in Node.js.
  const body = must(readableStreamBody, 'a download has a body') as Readable;
  return body.on('error', () => undefined);
}

async function* piecesOf(
  download: Download,
  version: Version,
  firstBody: Readable,
): AsyncGenerator<Uint8Array> {
  const { sizeBytes } = version;
  for (let [attempt, offset, body] = [1, 0, firstBody]; ; attempt++) {
    const start = offset;
    for await (const piece of untilBroken(body)) {
      offset += piece.length;
      yield piece;
    }
    if (offset === sizeBytes) return;
    // A broken body drops the bytes that a slow reader had not taken yet.
    const receivedBytes = offset - start + body.readableLength;
    if (offset > start && receivedBytes >= PROGRESS_BYTES_MIN) attempt = 1;
    try {
      if (attempt === ATTEMPTS_MAX || download.closed.aborted)
        throw new Error(`the download broke off after ${offset} of ${sizeBytes} bytes`);
      body = await restOf(download.blob, version, offset);
    } catch (error) {
      throw explained(error, 'read', download.place);
    }
  }
}

async function* untilBroken(body: Readable): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch {
    // The SDK words every break as data corruption. The caller counts the bytes.
  }
}

/** A gateway may answer with the whole blob, or with a page of its own. */
async function restOf(blob: BlockBlobClient, version: Version, offset: number): Promise<Readable> {
  const conditions = { ifMatch: version.etag };
  const rest = await blob.download(offset, undefined, { conditions, maxRetryRequests: 0 });
  const body = bodyOf(rest);
  const end = offset + Number(rest.contentLength);
  // Without a Content-Range, only the length tells the rest from the whole blob.
  const isInPlace = rest.contentRange
    ? rest.contentRange.startsWith(`bytes ${offset}-`) && end <= version.sizeBytes
    : end === version.sizeBytes;
  if (!isInPlace) refuse(body, 'the answer ignores the range');
  if (!isSameEtag(rest.etag ?? '', version.etag)) refuse(body, 'the answer is of another file');
  return body;
}

function refuse(body: Readable, reason: string): never {
  body.destroy();
  throw new Error(reason);
}
