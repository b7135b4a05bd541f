// Reads request bodies with size and idle limits, and writes responses in the format of Go's
// net/http, which etcd's tools and members expect.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { readAtMost } from '../../../lib/base/byte-streams.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { clearTimeout, setTimeout } from '../../../lib/process/real-timers.ts';

export class BodyTooLargeError extends Error {
  override readonly name: string = 'BodyTooLargeError';
}

export interface BodyLimits {
  readonly bytesMax: number;
  /** The sender is considered dead after this long without data. */
  readonly silenceMs: number;
}

/** The whole body. Rejects with BodyTooLargeError, and as `bodyChunks` does. */
export async function readBody(request: IncomingMessage, limits: BodyLimits): Promise<Uint8Array> {
  const body = await readAtMost(bodyChunks(request, limits.silenceMs), limits.bytesMax);
  if (body === undefined) throw new BodyTooLargeError('request body too large');
  return body;
}

/** Streams the body with backpressure. Throws if the sender stalls or disconnects. */
export async function* bodyChunks(
  request: IncomingMessage,
  silenceMs: number,
): AsyncGenerator<Uint8Array, void, void> {
  // Keep the connection open if the reader stops early, because the response still needs it.
  const iterator = request.iterator({ destroyOnReturn: false });
  for (;;) {
    // Time spent in the reader does not count towards the idle timeout.
    const timer = setTimeout(() => request.destroy(new Error('i/o timeout')), silenceMs);
    const next = await iterator.next().finally(() => clearTimeout(timer));
    if (next.done === true) return;
    yield next.value as Uint8Array;
  }
}

/** Writes an error like Go's http.Error. */
export function answerError(response: ServerResponse, status: number, text: string): void {
  response.setHeader('Content-Type', 'text/plain; charset=utf-8');
  response.setHeader('X-Content-Type-Options', 'nosniff');
  answer(response, status, `${text}\n`);
}

/** etcd: etcdhttp/types/errors.go HTTPError. */
export function answerJsonError(response: ServerResponse, status: number, message: string): void {
  response.setHeader('Content-Type', 'application/json');
  answer(response, status, JSON.stringify({ message }));
}

export function answer(response: ServerResponse, status: number, body: Uint8Array | string): void {
  if (response.headersSent || response.destroyed) return;
  const { req: request } = response;
  response.statusCode = status;
  // The rest of an unread body would be mistaken for the next request.
  if (hasUnreadBody(request)) response.setHeader('Connection', 'close');
  const bytes = typeof body === 'string' ? utf8Bytes(body) : body;
  if (status !== 204) response.setHeader('Content-Length', bytes.length);
  response.end(bytes);
}

/** Returns true if the request uses `method`; otherwise responds with 405. */
export function allowsMethod(
  request: IncomingMessage,
  response: ServerResponse,
  method: 'GET' | 'POST',
): boolean {
  if (request.method === method) return true;
  response.setHeader('Allow', method);
  answerError(response, 405, 'Method Not Allowed');
  return false;
}

/** While its handler first runs, even a request without a body is not complete. */
function hasUnreadBody({ complete, headers }: IncomingMessage): boolean {
  return !complete && ('transfer-encoding' in headers || Number(headers['content-length']) > 0);
}
