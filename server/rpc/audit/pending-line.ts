// The audit line of a request in progress. Common parts are kept as bytes, because joining and
// encoding strings would take a tenth of a put's time.

import { EMPTY_BYTES, utf8Bytes } from '../../../lib/base/bytes.ts';
import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { decodeLeaseGrantResponse, readResponseHeader } from '../../../lib/proto/gen/rpc.ts';
import { Reader } from '../../../lib/proto/reader.ts';
import { CODE_NAMES } from '../grpc/grpc-metrics.ts';
import type { CallRecord } from '../grpc/types.ts';
import type { MethodTraits } from '../methods.ts';
import {
  type AuditCaller,
  type AuditSubject,
  callerJson,
  plainKeyOf,
  subjectJson,
  textJson,
} from './audit-event.ts';
import { hexId } from './request-subjects.ts';

/** Digits of the largest safe integer. */
const REVISION_DIGITS_MAX = 16;

const TAG_HEADER = 10;
const ZERO = 0x30;
const KEY_FIELD = ',"key":"';
const REVISION_AFTER_KEY: Uint8Array = utf8Bytes('","revision":');
const ENDINGS: readonly Uint8Array[] = CODE_NAMES.map(endingOf);

/** The prefix shared by the lines of one caller and method. */
export class LineHead {
  readonly user: string;
  readonly response: MethodTraits['response'];
  /** Ends with KEY_FIELD. */
  readonly bytes: Uint8Array;

  constructor(caller: AuditCaller, method: string, response?: MethodTraits['response']) {
    this.user = caller.user;
    this.response = response;
    this.bytes = Buffer.from(`${callerJson(caller)},"method":${textJson(method)}${KEY_FIELD}`);
  }
}

export class PendingLine implements CallRecord {
  /** The line up to its second field; `onEnded` sets it. */
  time: Uint8Array = EMPTY_BYTES;
  readonly #head: LineHead;
  readonly #onEnded: (line: PendingLine) => void;
  /** The subject is either this key or `#fields`. */
  readonly #key: Uint8Array | undefined;
  #fields: string;
  #revision = 0;
  #ending: Uint8Array = EMPTY_BYTES;

  constructor(head: LineHead, subject: AuditSubject, onEnded: (line: PendingLine) => void) {
    const key = plainKeyOf(subject);
    this.#head = head;
    this.#onEnded = onEnded;
    this.#key = key && copyToSlab(key);
    this.#fields = key === undefined ? subjectJson(subject) : '';
  }

  get user(): string {
    return this.#head.user;
  }

  get sizeBytesMax(): number {
    const subjectBytes = this.#key?.length ?? 3 * this.#fields.length;
    const endBytes = REVISION_AFTER_KEY.length + REVISION_DIGITS_MAX + this.#ending.length;
    return this.time.length + this.#head.bytes.length + subjectBytes + endBytes;
  }

  onResponse(response: unknown): void {
    if (this.#revision > 0 || typeof response !== 'object' || response === null) return;
    if (response instanceof Uint8Array) {
      this.#readBytes(response);
      return;
    }
    if ('revision' in response) this.#revision = Number(response.revision);
    if ('succeeded' in response) this.#fields += `,"succeeded":${response.succeeded}`;
  }

  onEnd(status: GrpcStatusCode): void {
    this.#ending = ENDINGS[status] ?? endingOf('');
    this.#onEnded(this);
  }

  /** For a request that is not a call. */
  endWith(result: string, revision: number): void {
    this.#revision = revision;
    this.#ending = endingOf(result);
    this.#onEnded(this);
  }

  /** Returns the offset after the line. */
  writeTo(out: Buffer, from: number): number {
    let at = put(this.#head.bytes, out, put(this.time, out, from));
    if (this.#key === undefined) {
      at -= KEY_FIELD.length;
      at += out.write(`${this.#fields},"revision":`, at);
    } else {
      at = put(REVISION_AFTER_KEY, out, put(this.#key, out, at));
    }
    return put(this.#ending, out, putDigits(this.#revision, out, at));
  }

  #readBytes(bytes: Uint8Array): void {
    const { response } = this.#head;
    if (bytes[0] !== TAG_HEADER || response === 'headerless') return;
    const reader = new Reader(bytes, 1, bytes.length);
    this.#revision = readResponseHeader(reader, reader.end()).revision;
    if (response === 'lease') {
      this.#fields += `,"lease":"${hexId(decodeLeaseGrantResponse(bytes).id)}"`;
    }
  }
}

function endingOf(result: string): Uint8Array {
  return Buffer.from(`,"result":"${result}"}\n`);
}

function put(bytes: Uint8Array, out: Buffer, at: number): number {
  out.set(bytes, at);
  return at + bytes.length;
}

function putDigits(value: number, out: Buffer, at: number): number {
  let rest = Number.isSafeInteger(value) && value > 0 ? value : 0;
  let end = at + 1;
  for (let limit = 10; limit <= rest; limit *= 10) end++;
  for (let i = end - 1; i >= at; i--) {
    const next = Math.floor(rest / 10);
    out[i] = ZERO + (rest - 10 * next);
    rest = next;
  }
  return end;
}
