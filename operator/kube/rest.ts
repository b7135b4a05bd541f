// Sends single JSON requests to the API server, bounded in time and size, and streams lines for
// watches. It is independent of object kinds.

import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { createInterface } from 'node:readline';
import { afterAttending } from '../../lib/base/attending.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { SYSTEM_TIMERS } from '../../lib/process/system-timers.ts';
import type { Connection } from './connection.ts';
import { errorOfAnswer, KubeError } from './kube-error.ts';
import { ANSWER_BYTES_MAX, REQUEST_TIMEOUT_MS, WRITE_TIMEOUT_MS } from './limits.ts';

export type QueryValue = string | number | boolean | undefined;

export interface RestRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, QueryValue>>;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** Called for each response, for metrics. */
export type RequestListener = (method: string, status: number) => void;

export class Rest {
  readonly #connection: Connection;
  readonly #onAnswer: RequestListener;

  constructor(connection: Connection, onAnswer: RequestListener = () => {}) {
    this.#connection = connection;
    this.#onAnswer = onAnswer;
  }

  async request(request: RestRequest): Promise<unknown> {
    const signedIn = await this.#signIn(request.signal);
    const usualMs = request.method === 'GET' ? REQUEST_TIMEOUT_MS : WRITE_TIMEOUT_MS;
    const timeoutMs = request.timeoutMs ?? usualMs;
    const late = new AbortController();
    const deadline = late.signal;
    // Own delays do not count: a Secret that is not read leaves the members out of reach.
    const cancel = afterAttending(SYSTEM_TIMERS, timeoutMs, () => late.abort());
    const signal =
      request.signal === undefined ? deadline : AbortSignal.any([request.signal, deadline]);
    try {
      const answer = await this.#send(request, signal, signedIn);
      const body = await readBody(answer);
      const status = answer.statusCode ?? 0;
      if (status < 200 || status > 299) throw errorOfAnswer(status, body, nameOf(request));
      const parsed: unknown = body === '' ? undefined : JSON.parse(body);
      return parsed;
    } catch (error) {
      if (error instanceof KubeError) throw error;
      const why = deadline.aborted ? `no answer within ${timeoutMs} ms` : causeOf(error, signal);
      throw new KubeError(`${nameOf(request)}: ${why}`, { cause: error });
    } finally {
      cancel();
    }
  }

  /**
   * Yields the lines of a streaming response until it ends, `signal` is aborted, or it times out.
   * Calls `onOpened` when the server accepts the request.
   */
  async *lines(
    request: RestRequest,
    signal: AbortSignal,
    onOpened: () => void = () => {},
  ): AsyncGenerator<string, void, undefined> {
    const signedIn = await this.#signIn(signal);
    const deadline = AbortSignal.timeout(request.timeoutMs ?? REQUEST_TIMEOUT_MS);
    const either = AbortSignal.any([signal, deadline]);
    const answer = await this.#send(request, either, signedIn);
    try {
      const status = answer.statusCode ?? 0;
      if (status !== 200) throw errorOfAnswer(status, await readBody(answer), nameOf(request));
      onOpened();
      answer.once('error', () => {});
      for await (const line of createInterface({ input: answer, signal: either })) yield line;
      // readline ends silently on a broken connection. The next request surfaces the error.
    } finally {
      answer.destroy();
    }
  }

  /** Waits for a person to sign in, for as long as that takes. Undefined if nobody is there. */
  async #signIn(
    signal: AbortSignal = new AbortController().signal,
  ): Promise<RequestOptions | undefined> {
    if (this.#connection.isAttended !== true) return undefined;
    return await orAborted(this.#connection.requestOptions(), signal).catch((cause: unknown) => {
      throw new KubeError(`getting credentials: ${messageOf(cause)}`, { status: 401, cause });
    });
  }

  async #send(
    request: RestRequest,
    signal: AbortSignal,
    signedIn: RequestOptions | undefined,
  ): Promise<IncomingMessage> {
    const { server, requestOptions } = this.#connection;
    // Credentials may come from an external program, which may hang.
    const options = signedIn ?? (await orAborted(requestOptions(), signal));
    const body = request.body === undefined ? undefined : JSON.stringify(request.body);
    const headers = {
      ...options.headers,
      accept: 'application/json',
      'user-agent': 'etcd-ts-operator',
      ...(body === undefined
        ? {}
        : {
            'content-type': request.contentType ?? 'application/json',
            'content-length': Buffer.byteLength(body),
          }),
    };
    const send = server.protocol === 'http:' ? httpRequest : httpsRequest;
    return new Promise((resolve, reject) => {
      const sent = send({
        ...options,
        protocol: server.protocol,
        hostname: server.hostname.replace(/^\[|\]$/g, ''),
        port: server.port,
        path: pathOf(server, request),
        method: request.method,
        headers,
        signal,
      });
      sent.once('response', (answer) => {
        this.#onAnswer(request.method, answer.statusCode ?? 0);
        if (answer.statusCode === 401) this.#connection.onUnauthorized?.();
        resolve(answer);
      });
      sent.once('error', reject);
      // With a string, Node.js would encode the headers as UTF-8 a second time.
      sent.end(body === undefined ? undefined : Buffer.from(body));
    });
  }
}

/** Node reports only that a request was aborted, even if the cause was the caller's timeout. */
function causeOf(error: unknown, { reason }: AbortSignal): string {
  const isLate = reason instanceof DOMException && reason.name === 'TimeoutError';
  return isLate ? 'no answer in time' : String(error);
}

/** Rejects when `signal` is aborted, even if the promise never settles. */
function orAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

function pathOf(server: URL, { path, query = {} }: RestRequest): string {
  const pairs = new URLSearchParams();
  for (const [key, value] of Object.entries(query)) {
    if (value !== undefined) pairs.append(key, String(value));
  }
  const text = pairs.toString();
  return `${server.pathname.replace(/\/$/, '')}${path}${text === '' ? '' : `?${text}`}`;
}

function nameOf({ method, path }: RestRequest): string {
  return `${method} ${path}`;
}

async function readBody(answer: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  for await (const part of answer) {
    const bytes: Buffer = part;
    sizeBytes += bytes.length;
    if (sizeBytes > ANSWER_BYTES_MAX) throw new KubeError('the answer is too large');
    parts.push(bytes);
  }
  return Buffer.concat(parts).toString('utf8');
}
