// Continues a download from S3 whose connection breaks. The SDK retries a request only until the
// headers of its response have arrived.

import { IncomingMessage } from 'node:http';
import { PassThrough, Readable } from 'node:stream';
import type { GetObjectCommandOutput, GetObjectRequest } from '@aws-sdk/client-s3';
import { asError } from '../base/message-of.ts';
import { isSameEtag } from './etag.ts';
import { ATTEMPTS_MAX, PROGRESS_BYTES_MIN } from './limits.ts';
import { is, noteOperation } from './s3-error.ts';

/** An empty object has no first byte, and some gateways take no ranges. */
const RANGE_REFUSED: readonly number[] = [400, 403, 405, 416, 501];

export interface Download {
  /** The body of the first response. */
  readonly body: Readable;
  readonly etag: string | undefined;
  readonly sizeBytes: number | undefined;
  readonly get: (
    rest: Pick<GetObjectRequest, 'Range' | 'IfMatch'>,
  ) => Promise<GetObjectCommandOutput>;
  /** Turns an error of the SDK into the one that the reader gets. */
  readonly explain: (error: unknown) => unknown;
  readonly closed: AbortSignal;
}

/** The whole object. Destroying the stream closes its connection. */
export function resumable(download: Download): Readable {
  const { body, etag, get, explain, closed } = download;
  const whole = new PassThrough();
  let [current, attempts, offset, sizeBytes] = [body, 1, 0, download.sizeBytes];
  const resume = async (cause: Error): Promise<void> => {
    noteOperation(cause, 'GetObject');
    // Without an ETag, the rest could come from another file of the same name.
    if (attempts++ === ATTEMPTS_MAX || etag === undefined || closed.aborted) throw cause;
    const rest = await get({ Range: `bytes=${offset}-`, IfMatch: etag });
    const { Body, ContentRange = '', ContentLength = 0, ETag = etag } = rest;
    if (!(Body instanceof Readable)) throw cause;
    // A gateway may ignore the range or the condition.
    const fits = sizeBytes === undefined || offset + ContentLength <= sizeBytes;
    const isRest = fits && ContentRange.startsWith(`bytes ${offset}-`) && isSameEtag(ETag, etag);
    if (whole.destroyed || !isRest) {
      Body.destroy();
      throw cause;
    }
    sizeBytes ??= totalOf(rest);
    follow(Body);
  };
  const fail = (error: unknown): void => {
    const explained = explain(error);
    whole.destroy(asError(explained));
  };
  const follow = (next: Readable): void => {
    current = next;
    const start = offset;
    next.pipe(whole, { end: false });
    next.on('data', (piece: Uint8Array) => {
      offset += piece.length;
    });
    const onBreak = (cause: Error): void => {
      next.unpipe(whole);
      if (offset - start >= PROGRESS_BYTES_MIN) attempts = 1;
      if (!whole.destroyed) resume(cause).catch(fail);
    };
    const onEnd = async (): Promise<void> => {
      if (next === body && isChunked(body)) sizeBytes ??= offset;
      // A size below what has arrived is the length of the range, from a gateway that hides ranges.
      sizeBytes ??= Math.max(offset, (await askSize(download)) ?? 0);
      if (offset === sizeBytes) whole.end();
      else onBreak(new Error(`the download ended after ${offset} of ${sizeBytes} bytes`));
    };
    next.once('error', onBreak).once('end', () => void onEnd().catch(fail));
  };
  follow(body);
  // The reader may not listen for errors yet, and finds one when it begins to read.
  return whole.on('error', () => undefined).once('close', () => current.destroy());
}

/** A chunked body marks its end. Another body without a length ends with its connection. */
function isChunked(body: Readable): boolean {
  return body instanceof IncomingMessage && body.headers['transfer-encoding'] === 'chunked';
}

/**
 * The object's size in bytes, or undefined if the server names none. The request is for a range,
 * because a gateway that drops the length of a GET may also drop that of a HEAD.
 */
async function askSize({ get, etag }: Download): Promise<number | undefined> {
  const answer = await get({ Range: 'bytes=0-0' }).catch((error: unknown) => {
    if (!is(error, RANGE_REFUSED)) throw error;
    // Expired credentials get the same statuses, but are refused without a range too.
    return get({});
  });
  const { Body, ETag } = answer;
  if (Body instanceof Readable) Body.destroy();
  if (etag !== undefined && !isSameEtag(ETag ?? etag, etag)) {
    const error = new Error('the file changed during the download');
    noteOperation(error, 'GetObject');
    throw error;
  }
  return totalOf(answer);
}

/** The object's size by a response to a request for a range, which the server may have ignored. */
function totalOf({ ContentRange, ContentLength }: GetObjectCommandOutput): number | undefined {
  if (ContentRange === undefined) return ContentLength;
  const total = /\/(\d+)$/.exec(ContentRange)?.[1];
  return total === undefined ? undefined : Number(total);
}
