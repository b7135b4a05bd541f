// Request and response helpers shared by HTTP/1.1 and HTTP/2.

import type { IncomingMessage } from 'node:http';
import { AssertionError } from '../../lib/base/assert.ts';
import { BODY_EVICTED } from '../../lib/base/client-memory.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type {
  HttpExchange,
  HttpHandler,
  HttpRequest,
  HttpResponse,
  HttpStreamBody,
} from '../http/types.ts';
import { FIRST_WINDOW_BYTES } from '../http2/limits.ts';
import type { PeerIdentity } from './connection-context.ts';

export interface RequestParts {
  readonly method: string;
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

/** The handler's view of a whole request. */
export function buildHttpRequest(
  parts: RequestParts,
  peer: PeerIdentity,
  exchange: HttpExchange,
): HttpRequest {
  const target = originForm(parts.target);
  const mark = target.indexOf('?');
  const rawQuery = mark === -1 ? '' : target.slice(mark + 1);
  return {
    method: parts.method,
    path: mark === -1 ? target : target.slice(0, mark),
    query: new URLSearchParams(rawQuery),
    rawQuery,
    headers: parts.headers,
    body: parts.body,
    secure: peer.secure,
    remoteAddress: peer.remoteAddress,
    exchange,
    ...(peer.commonName === '' ? {} : { clientCommonName: peer.commonName }),
  };
}

// A proxy's request names the whole URL (RFC 9112 section 3.2.2); the handler wants the path.
function originForm(target: string): string {
  if (target.startsWith('/') || target === '*') return target;
  const url = URL.parse(target);
  return url === null ? target : url.pathname + url.search;
}

/** Calls the handler. An exception becomes a 500, except for a failed assertion, which is fatal. */
export function askHandler(
  handler: HttpHandler,
  request: HttpRequest,
  logger: Logger,
  respond: (response: HttpResponse) => void,
): void {
  try {
    handler(request, respond);
  } catch (error) {
    if (error instanceof AssertionError) throw error;
    const reason = messageOf(error);
    logger.error('HTTP handler failed', { path: request.path, error: reason });
    respond(INTERNAL_ERROR);
  }
}

/** Headers as node:http has read them, repeated ones joined. */
export function nodeHeaders(request: IncomingMessage): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(request.headers)) {
    if (value !== undefined) headers[name] = Array.isArray(value) ? value.join(', ') : value;
  }
  return headers;
}

/** True if a body must reserve memory. An oversized body is refused, so it needs none. */
export function isLargeBody(sizeBytes: number, bodyBytesMax: number): boolean {
  return sizeBytes >= FIRST_WINDOW_BYTES && sizeBytes <= bodyBytesMax;
}

/** True for a body of unknown length. */
export function isStreamBody(body: HttpResponse['body']): body is HttpStreamBody {
  return typeof body !== 'string' && !(body instanceof Uint8Array);
}

/** True when the response carries no body whatever the handler gave. */
export function hasNoBody(method: string, status: number): boolean {
  return method === 'HEAD' || status === 204 || status === 304;
}

/** Bytes of a whole body. */
export function bodyBytes(body: Uint8Array | string): Uint8Array {
  return typeof body === 'string' ? Buffer.from(body, 'utf8') : body;
}

/** The response to an oversized body. */
export const TOO_LARGE: HttpResponse = {
  status: 413,
  headers: { 'content-type': 'text/plain; charset=utf-8' },
  body: 'request body too large\n',
};

export const EVICTED: HttpResponse = { ...TOO_LARGE, status: 429, body: `${BODY_EVICTED}\n` };

const INTERNAL_ERROR: HttpResponse = {
  status: 500,
  headers: { 'content-type': 'text/plain; charset=utf-8' },
  body: 'internal server error\n',
};
