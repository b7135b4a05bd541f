// A policy for the pipeline of Microsoft's client. The SDK appends any successful response to a
// download that it resumes, so a gateway that ignores the range would corrupt the file.

import type { Readable } from 'node:stream';

interface Message {
  readonly headers: { get(name: string): string | undefined };
}

interface Response extends Message {
  readonly status: number;
  readonly readableStreamBody?: Readable;
}

async function sendRequest(
  request: Message,
  next: (request: Message) => Promise<Response>,
): Promise<Response> {
  const response = await next(request);
  const start = request.headers.get('x-ms-range')?.match(/^bytes=(\d+)-/)?.[1] ?? '0';
  if (start === '0' || response.status >= 300) return response;
  if (response.headers.get('content-range')?.startsWith(`bytes ${start}-`)) return response;
  response.readableStreamBody?.on('error', () => undefined).destroy();
  throw new RangeError('the answer ignores the range');
}

/** An element of the option `additionalPolicies`. */
export const RANGE_CHECK: object = {
  policy: { name: 'rangeCheck', sendRequest },
  position: 'perCall',
};
