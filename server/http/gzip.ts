// Compresses responses for clients that accept gzip. It uses the thread pool, because a metrics
// page takes milliseconds.

import { constants, gzip } from 'node:zlib';
import { clearTimeout, setTimeout } from '../../lib/process/real-timers.ts';
import type { Respond } from './responses.ts';
import type { HttpRequest, HttpResponse } from './types.ts';

/**
 * A hung disk can occupy the whole thread pool. The metrics that report it then go uncompressed.
 */
const GZIP_WAIT_MS_MAX = 500;

/** Sends the response, compressed if the request allows it and the body is not streamed. */
export function respondCompressed(
  request: HttpRequest,
  response: HttpResponse,
  respond: Respond,
): void {
  const { body, headers } = response;
  const isWhole = typeof body === 'string' || body instanceof Uint8Array;
  if (!isWhole || !acceptsGzip(request.headers['accept-encoding'] ?? '')) {
    respond(response);
    return;
  }
  let isSent = false;
  const timer = setTimeout(() => {
    isSent = true;
    respond(response);
  }, GZIP_WAIT_MS_MAX);
  gzip(body, { level: constants.Z_BEST_SPEED }, (error, compressed) => {
    clearTimeout(timer);
    if (isSent) return;
    if (error !== null) respond(response);
    else
      respond({
        ...response,
        headers: { ...headers, 'content-encoding': 'gzip' },
        body: compressed,
      });
  });
}

/** RFC 9110, 12.5.3: a weight of zero means not acceptable. */
function acceptsGzip(accepted: string): boolean {
  return accepted.split(',').some((coding) => {
    const [name = '', ...parameters] = coding.split(';').map((part) => part.trim().toLowerCase());
    const isRefused = parameters.some((parameter) => /^q=0(?:\.0*)?$/.test(parameter));
    return (name === 'gzip' || name === '*') && !isRefused;
  });
}
