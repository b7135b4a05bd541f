// Pure parsing and formatting of the HTTP heads of POST /leases and its responses, as written by
// etcd or this server. etcd: lease/leasehttp/http.go.

import { STATUS_CODES } from 'node:http';
import { at } from '../../../lib/base/assert.ts';
import { concatBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import type { Head } from './headed-reader.ts';
import { QUESTION_BYTES_MAX } from './limits.ts';
import { ProtocolError } from './protocol-error.ts';

export interface AnswerHead extends Head {
  readonly status: number;
  /** This is the connection's last response. */
  readonly isLast: boolean;
}

export const RENEWAL_REQUEST_LINE = 'POST /leases HTTP/1.1';

/**
 * These headers change how the following bytes are interpreted, so they need a full HTTP parser.
 */
const FOREIGN_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'expect',
  'transfer-encoding',
  'upgrade',
]);

/** Parses a request head; undefined unless it is a simple renewal. */
export function maybeRenewalHead(text: string): Head | undefined {
  const lines = text.split('\r\n');
  if (lines[0] !== RENEWAL_REQUEST_LINE) return undefined;
  const fields = maybeFields(lines);
  if (fields?.get('host') === undefined) return undefined;
  for (const name of fields.keys()) if (FOREIGN_HEADERS.has(name)) return undefined;
  const bodyBytes = maybeLength(fields);
  return bodyBytes === undefined || bodyBytes > QUESTION_BYTES_MAX ? undefined : { bodyBytes };
}

/**
 * Parses a response head. Throws ProtocolError for any that neither etcd nor this server would
 * send.
 */
export function parseAnswerHead(text: string): AnswerHead {
  const lines = text.split('\r\n');
  const status = /^HTTP\/1\.1 ([2-5]\d\d)( |$)/.exec(at(lines, 0))?.[1];
  const fields = maybeFields(lines);
  const bodyBytes = fields === undefined ? undefined : maybeLength(fields);
  if (status === undefined || fields === undefined || bodyBytes === undefined) {
    throw new ProtocolError(`an answer that cannot be read: ${text.slice(0, 200)}`);
  }
  if (bodyBytes > QUESTION_BYTES_MAX || fields.has('transfer-encoding')) {
    throw new ProtocolError(`an answer that is no renewal: ${text.slice(0, 200)}`);
  }
  const isLast = fields.get('connection')?.toLowerCase() === 'close';
  return { status: Number(status), bodyBytes, isLast };
}

/** The headers by lower-case name. Undefined for a malformed line or a duplicate Content-Length. */
function maybeFields(lines: readonly string[]): ReadonlyMap<string, string> | undefined {
  const fields = new Map<string, string>();
  for (let i = 1; i < lines.length; i++) {
    const match = /^([!#$%&'*+.^_`|~\w-]+):[ \t]*(.*?)[ \t]*$/.exec(at(lines, i));
    if (match === null) return undefined;
    const name = (match[1] ?? '').toLowerCase();
    if (name === 'content-length' && fields.has(name)) return undefined;
    fields.set(name, match[2] ?? '');
  }
  return fields;
}

function maybeLength(fields: ReadonlyMap<string, string>): number | undefined {
  const text = fields.get('content-length') ?? '';
  return /^\d{1,8}$/.test(text) ? Number(text) : undefined;
}

/** Heads of requests to one host, by the length of their body. */
export class RenewalRequestHeads {
  readonly #front: string;
  readonly #heads: Map<number, Uint8Array> = new Map();

  constructor(host: string) {
    this.#front = `${RENEWAL_REQUEST_LINE}\r\nHost: ${host}\r\nContent-Type: application/protobuf\r\n`;
  }

  of(bodyBytes: number): Uint8Array {
    return madeOnce(this.#heads, bodyBytes, () => `${this.#front}Content-Length: ${bodyBytes}`);
  }
}

const RENEWED_HEADS: Map<number, Uint8Array> = new Map();

/** The head of a successful response. */
export function renewedHead(bodyBytes: number): Uint8Array {
  return madeOnce(
    RENEWED_HEADS,
    bodyBytes,
    () => `HTTP/1.1 200 OK\r\nContent-Type: application/protobuf\r\nContent-Length: ${bodyBytes}`,
  );
}

/** The cache is bounded because renewal bodies have only about a dozen lengths. */
function madeOnce(
  heads: Map<number, Uint8Array>,
  bodyBytes: number,
  text: () => string,
): Uint8Array {
  return heads.get(bodyBytes) ?? heads.getOrInsert(bodyBytes, utf8Bytes(`${text()}\r\n\r\n`));
}

/** A complete error response, as written by Go's http.Error. */
export function refusedAnswer(status: number, text: string): Uint8Array {
  const body = utf8Bytes(`${text}\n`);
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`,
    'Content-Type: text/plain; charset=utf-8',
    'X-Content-Type-Options: nosniff',
    `Content-Length: ${body.length}`,
  ];
  return concatBytes([utf8Bytes(`${head.join('\r\n')}\r\n\r\n`), body]);
}
