// Sends one request to a peer and reads the response, within time and size limits.

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { readAtMost } from '../../../lib/base/byte-streams.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { clearTimeout, setTimeout } from '../../../lib/process/real-timers.ts';
import type { PeerConnector } from './peer-connector.ts';

export interface PeerQuestion {
  readonly url: string;
  readonly path: string;
  readonly method: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Timeout for the whole exchange. */
  readonly timeoutMs: number;
  readonly dialTimeoutMs?: number;
  readonly answerBytesMax: number;
  readonly cancel?: AbortSignal;
  /** Called once the request has left, which is after the handshake of a new connection. */
  readonly onSent?: () => void;
}

export interface PeerAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Uint8Array;
}

/** Rejects if there is no complete response. An error status still resolves. */
export function askPeer(connector: PeerConnector, question: PeerQuestion): Promise<PeerAnswer> {
  const { url, path, method, body, timeoutMs } = question;
  return new Promise((resolve, reject) => {
    const headers: Record<string, string> = { ...question.headers };
    if (body !== undefined) headers['Content-Length'] = String(body.length);
    const request = connector.open({
      url,
      path,
      method,
      headers,
      cancel: question.cancel,
      dialTimeoutMs: question.dialTimeoutMs ?? timeoutMs,
    });
    const timer = setTimeout(() => request.destroy(new Error('request timed out')), timeoutMs);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(error);
    };
    request.on('error', fail);
    if (question.onSent !== undefined) request.once('finish', question.onSent);
    request.on('response', (response) => {
      readAnswer(response, question.answerBytesMax).then((answer) => {
        clearTimeout(timer);
        resolve(answer);
      }, fail);
    });
    if (body === undefined) request.end();
    else request.end(body);
  });
}

/** Reads the whole body. Rejects when it is longer than `bytesMax` or cut off. */
export async function readAnswer(response: IncomingMessage, bytesMax: number): Promise<PeerAnswer> {
  const body = await readAtMost(response, bytesMax);
  if (body === undefined) throw new Error(`answer exceeds ${bytesMax} bytes`);
  return { status: response.statusCode ?? 0, headers: response.headers, body };
}

/** The body as text without the line end that Go adds. */
export function answerText(answer: PeerAnswer): string {
  return utf8Text(answer.body).replace(/\n$/, '');
}
