// Fetches a page, such as a member's metrics. Unlike `fetch`, it takes client certificates and Unix
// sockets, and resolves names as all other calls do.

import { get as getPlain, type IncomingMessage, type RequestOptions } from 'node:http';
import { get as getSecure } from 'node:https';
import { readAtMost } from '../base/byte-streams.ts';
import { PAGE_BYTES_MAX } from './limits.ts';
import { type DialSettings, dialOptions } from './tls-options.ts';

export interface Page {
  readonly status: number;
  readonly body: Buffer;
}

/** `tls` applies to an https URL. Rejects without a whole response, whatever its status. */
export async function getPage(
  url: URL | string,
  options: RequestOptions & { readonly signal: AbortSignal },
  tls?: DialSettings,
): Promise<Page> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request =
      new URL(url).protocol === 'https:'
        ? getSecure(url, { agent: false, ...options, ...dialOptions(tls) }, resolve)
        : getPlain(url, options, resolve);
    request.on('error', reject);
  });
  const body = await readAtMost(response, PAGE_BYTES_MAX);
  if (body === undefined) throw new Error(`${url} is over ${PAGE_BYTES_MAX} bytes long`);
  return { status: response.statusCode ?? 0, body: Buffer.from(body.buffer) };
}
