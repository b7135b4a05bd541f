// The v2 HTTP client, which tries each member until one responds. etcd: client/v2/client.go.

import type { ClientRequest, IncomingMessage } from 'node:http';
import { dialErrorText } from '../../client/dial-failure.ts';
import type { TlsOptions } from '../../client/tls.ts';
import { utf8Text } from '../../lib/base/bytes.ts';
import { TIMER_MS_MAX } from '../../lib/process/limits.ts';
import { dialOptions } from '../../lib/process/tls-options.ts';
import { ClusterError, DeadlineError, EndpointError } from './failure.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

export interface V2Request {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** Starts with a slash. The client percent-encodes it. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly contentType?: string;
  /** Waits for a change, however long that takes. */
  readonly isWait?: boolean;
  /** Never retried, because the first attempt may have taken effect. */
  readonly isOnce?: boolean;
}

export interface V2Answer {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

export interface V2ClientOptions {
  readonly tls: TlsOptions;
  /** name:password */
  readonly credentials: string | undefined;
  /** The timeout for one member's response headers. */
  readonly timeoutMs: number;
  /** The total timeout of a call. It does not apply to watches. */
  readonly totalTimeoutMs: number;
  /** Called with each request as a curl command. */
  readonly onRequest?: (command: string) => void;
}

export class V2Client {
  readonly #options: V2ClientOptions;
  #endpoints: readonly string[];

  constructor(endpoints: readonly string[], options: V2ClientOptions) {
    this.#options = options;
    this.#endpoints = shuffled(endpoints);
  }

  get endpoints(): readonly string[] {
    return this.#endpoints;
  }

  useEndpoints(endpoints: readonly string[]): void {
    const isSame = [...endpoints].sort().join() === [...this.#endpoints].sort().join();
    if (!isSame) this.#endpoints = shuffled(endpoints);
  }

  /** Throws ClusterError, EndpointError or DeadlineError. */
  async do(request: V2Request): Promise<V2Answer> {
    const { totalTimeoutMs } = this.#options;
    const endMs = performance.now() + (request.isWait ? Number.POSITIVE_INFINITY : totalTimeoutMs);
    const errors: EndpointError[] = [];
    for (const endpoint of [...this.#endpoints]) {
      try {
        return await this.#ask(endpoint, request, endMs - performance.now());
      } catch (error) {
        if (!(error instanceof EndpointError) || request.isOnce) throw error;
        errors.push(error);
        // The next request begins with a member that has not failed.
        this.#endpoints = [...this.#endpoints.filter((one) => one !== endpoint), endpoint];
      }
    }
    throw new ClusterError(errors);
  }

  async #ask(endpoint: string, request: V2Request, leftMs: number): Promise<V2Answer> {
    const answer = await this.askAt(urlOf(endpoint, request), request, leftMs);
    if (answer.status < 500) return answer;
    const { STATUS_CODES } = await import('node:http');
    const isLeaderless = answer.status === 500 || answer.status === 503;
    const text = isLeaderless
      ? `client: etcd member ${endpoint} has no leader`
      : `client: etcd member ${endpoint} returns server error [${STATUS_CODES[answer.status]}]`;
    throw new EndpointError(text, { isConnection: false });
  }

  /** Sends one request to one URL and accepts any status. Throws EndpointError or DeadlineError. */
  async askAt(url: URL, request: V2Request, leftMs: number): Promise<V2Answer> {
    this.#options.onRequest?.(curlCommand(url, request));
    if (leftMs <= 0) throw new DeadlineError();
    const isSecure = url.protocol === 'https:';
    const { request: open } = await import(isSecure ? 'node:https' : 'node:http');
    const { timeoutMs, tls, credentials } = this.#options;
    const headerMs = request.isWait ? Number.POSITIVE_INFINITY : timeoutMs;
    return await new Promise((resolve, reject) => {
      const sent: ClientRequest = open(url, {
        method: request.method,
        agent: false,
        ...(credentials === undefined ? {} : { auth: credentials }),
        headers: request.contentType === undefined ? {} : { 'Content-Type': request.contentType },
        ...(isSecure ? dialOptions(tls) : {}),
      });
      const timers = [
        after(leftMs, () => sent.destroy(new DeadlineError())),
        after(headerMs, () => sent.destroy(lateError(url))),
      ];
      const dialing = after(Math.min(DIAL_TIMEOUT_MS, leftMs), () => sent.destroy(lateError(url)));
      sent.once('socket', (socket) => socket.once('connect', () => clearTimeout(dialing)));
      sent.once('close', () => {
        for (const timer of [...timers, dialing]) clearTimeout(timer);
      });
      sent.once('error', (error) => reject(withWords(error, url)));
      sent.once('response', (response) => {
        clearTimeout(timers[1]);
        readWhole(response).then(resolve, (error) => reject(withWords(error, url)));
      });
      sent.end(request.body ?? '');
    });
  }
}

/** A delay that is too long for a timer counts as infinite. */
function after(delayMs: number, act: () => void): NodeJS.Timeout | undefined {
  return delayMs <= TIMER_MS_MAX ? setTimeout(act, delayMs) : undefined;
}

async function readWhole(response: IncomingMessage): Promise<V2Answer> {
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(Buffer.from(chunk));
  const body = utf8Text(Buffer.concat(chunks));
  return { status: response.statusCode ?? 0, headers: response.headers, body };
}

function lateError(url: URL): EndpointError {
  const text = `client: endpoint ${url.protocol}//${url.host} exceeded header timeout`;
  return new EndpointError(text, { isConnection: false });
}

function withWords(error: unknown, { hostname, port, protocol }: URL): Error {
  if (error instanceof EndpointError || error instanceof DeadlineError) return error;
  const standard = protocol === 'https:' ? 443 : 80;
  const place = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || standard };
  return new EndpointError(dialErrorText(error, place), { isConnection: true, cause: error });
}

function urlOf(endpoint: string, { path, query = {} }: V2Request): URL {
  const url = new URL(endpoint);
  const parts = path.split('/').map(encodeURIComponent);
  url.pathname = `${url.pathname.replace(/\/$/, '')}${parts.join('/')}`;
  // Go prints them in the order of their names.
  url.search = new URLSearchParams(Object.entries(query).sort()).toString();
  return url;
}

function curlCommand(url: URL, { method, body }: V2Request): string {
  const data = body === undefined ? '' : ` -d ${JSON.stringify(body)}`;
  return `curl -X ${method} ${url}${data}`;
}

function shuffled(endpoints: readonly string[]): readonly string[] {
  return endpoints
    .map((endpoint) => ({ endpoint, place: Math.random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ endpoint }) => endpoint);
}
