// A fast parser for simple HTTP/1.1 requests: in one chunk, without repeated fields, and with a
// known length. Everything else is left to node:http, so this parser handles no edge cases of RFC
// 9112.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';

/**
 * HTTP/1.1: a longer head is read by node:http, which knows when it is too long. Tokens and cookies
 * of usual size fit in.
 */
const PLAIN_HEAD_BYTES_MAX = 4096;

export interface PlainHead {
  readonly method: string;
  /** As sent; begins with a slash. */
  readonly target: string;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly bodyBytes: number;
}

export interface PlainRequest extends PlainHead {
  readonly body: Uint8Array;
  /** The size of head and body, which is the offset of the next request. */
  readonly sizeBytes: number;
}

const END_OF_HEAD = '\r\n\r\n';
const REQUEST_LINE = /^(GET|POST) (\/[!-~]*) HTTP\/1\.1$/;
const FIELD = /^([A-Za-z][A-Za-z0-9-]*):[ \t]*([ -~]*)$/;
/** Fields that affect framing or routing. */
const LEFT_TO_NODE: ReadonlySet<string> = new Set([
  'connection',
  'expect',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);
/** Keep-alive is the default, and an offer of HTTP/2 is ignored. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  'connection: keep-alive',
  'connection: upgrade, http2-settings',
  'upgrade: h2c',
]);

/** Reads requests of one connection, whose heads are mostly the same. */
export class PlainRequestReader {
  #lastText = '';
  #lastHead: PlainHead | undefined = undefined;

  /** The whole request that `bytes` begin with; undefined when they have another form. */
  read(bytes: Buffer): PlainRequest | undefined {
    const end = bytes.indexOf(END_OF_HEAD);
    if (end < 0 || end > PLAIN_HEAD_BYTES_MAX) return undefined;
    const text = bytes.toString('latin1', 0, end);
    if (text !== this.#lastText) {
      this.#lastText = text;
      this.#lastHead = readHead(text);
    }
    const head = this.#lastHead;
    if (head === undefined) return undefined;
    const { method, target, headers, bodyBytes } = head;
    const start = end + END_OF_HEAD.length;
    const sizeBytes = start + bodyBytes;
    if (bytes.length < sizeBytes) return undefined;
    const body = bodyBytes === 0 ? EMPTY_BYTES : bytes.subarray(start, sizeBytes);
    return { method, target, headers, bodyBytes, body, sizeBytes };
  }
}

function readHead(text: string): PlainHead | undefined {
  const [requestLine = '', ...lines] = text.split('\r\n');
  const [, method, target] = REQUEST_LINE.exec(requestLine) ?? [];
  if (method === undefined || target === undefined) return undefined;
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const [, written, value] = FIELD.exec(line) ?? [];
    if (written === undefined || value === undefined) return undefined;
    const name = written.toLowerCase();
    if (Object.hasOwn(headers, name) || isForNode(name, value)) return undefined;
    headers[name] = value.trimEnd();
  }
  const length = headers['content-length'] ?? '0';
  if (headers['host'] === undefined || !/^\d{1,9}$/.test(length)) return undefined;
  return { method, target, headers, bodyBytes: Number(length) };
}

function isForNode(name: string, value: string): boolean {
  return LEFT_TO_NODE.has(name) && !WITHOUT_EFFECT.has(`${name}: ${value.toLowerCase()}`);
}
