// Parses and validates a /v2/keys request. etcd: server/etcdserver/api/v2http/client.go
// parseKeyRequest.

import { cleanPath } from '../../../lib/base/clean-path.ts';
import { createRequest, type Request } from '../../../lib/proto/gen/etcdserver.ts';
import { refuse, V2Code, type V2CodeNumber, type V2Refusal } from '../../v2/errors.ts';
import { KEYS_PREFIX } from '../../v2/event-json.ts';
import type { HttpRequest } from '../types.ts';
import { Form, FormError } from './form.ts';

/** Longer keys slow down every lookup. etcd is limited only by the URL length. */
export const KEY_BYTES_MAX = 4096;

/** Directories above a key. */
export const KEY_DEPTH_MAX = 128;

export const KEYS_PATH = '/v2/keys';

export interface KeyRequest {
  readonly kind: 'request';
  readonly request: Request;
  /** The response to a write contains only the action. */
  readonly isBrief: boolean;
}

const NS_PER_SECOND = 1_000_000_000n;

/** Expects a normalized path. */
export function readKeyRequest(http: HttpRequest, nowNs: bigint): KeyRequest | V2Refusal {
  try {
    const form = Form.of(http);
    const request = {
      method: http.method,
      path: readPath(http.path),
      val: form.text('value'),
      prevIndex: readIndex(form, 'prevIndex'),
      since: readIndex(form, 'waitIndex'),
      recursive: readFlag(form, 'recursive'),
      sorted: readFlag(form, 'sorted'),
      wait: readFlag(form, 'wait'),
      dir: readFlag(form, 'dir'),
      quorum: readFlag(form, 'quorum'),
      stream: readFlag(form, 'stream'),
    };
    if (request.wait && http.method !== 'GET') {
      throw new FieldError(V2Code.invalidField, '"wait" can only be used with GET requests');
    }
    const prevValue = readPrevValue(form);
    const isBrief = readFlag(form, 'noValueOnSuccess');
    const expiration = readExpiration(form, nowNs);
    const rest = { prevValue, expiration, prevExist: readOptional(form, 'prevExist') };
    const refresh = readRefresh(form);
    const whole = createRequest({
      ...request,
      ...rest,
      ...(refresh === undefined ? {} : { refresh }),
    });
    return { kind: 'request', request: whole, isBrief };
  } catch (error) {
    if (error instanceof FieldError) return refuse(error.code, error.message, 0);
    if (error instanceof FormError) return refuse(V2Code.invalidForm, error.message, 0);
    throw error;
  }
}

class FieldError extends Error {
  override readonly name: string = 'FieldError';
  readonly code: V2CodeNumber;

  constructor(code: V2CodeNumber, message: string) {
    super(message);
    this.code = code;
  }
}

function readPath(path: string): string {
  const key = cleanPath(`${KEYS_PREFIX}${cleanPath(`/${path.slice(KEYS_PATH.length)}`)}`);
  if (key.length > KEY_BYTES_MAX) {
    throw new FieldError(V2Code.invalidForm, `the key is longer than ${KEY_BYTES_MAX} bytes`);
  }
  if (key.split('/').length > KEY_DEPTH_MAX) {
    throw new FieldError(V2Code.invalidForm, `the key has more than ${KEY_DEPTH_MAX} directories`);
  }
  return key;
}

function readIndex(form: Form, name: string): number {
  const index = form.count(name);
  if (index !== undefined) return Number(index);
  throw new FieldError(V2Code.indexNotANumber, `invalid value for "${name}"`);
}

function readFlag(form: Form, name: string): boolean {
  const flag = form.flag(name);
  if (flag !== undefined) return flag;
  throw new FieldError(V2Code.invalidField, `invalid value for "${name}"`);
}

function readPrevValue(form: Form): string {
  const value = form.text('prevValue');
  if (!form.has('prevValue') || value !== '') return value;
  throw new FieldError(V2Code.prevValueRequired, '"prevValue" cannot be empty');
}

/** An empty TTL means no expiry and clears any existing TTL. */
function readExpiration(form: Form, nowNs: bigint): bigint {
  if (form.text('ttl') === '') return 0n;
  const ttl = form.count('ttl');
  if (ttl === undefined) throw new FieldError(V2Code.ttlNotANumber, 'invalid value for "ttl"');
  // Wraps around like Go's integers, so an overflowing TTL yields a time in the past.
  return BigInt.asIntN(64, nowNs + BigInt.asIntN(64, ttl * NS_PER_SECOND));
}

function readOptional(form: Form, name: string): boolean | undefined {
  if (!form.has(name)) return undefined;
  const flag = form.flag(name);
  if (flag !== undefined) return flag;
  throw new FieldError(V2Code.invalidField, `invalid value for ${name}`);
}

function readRefresh(form: Form): boolean | undefined {
  const refresh = readOptional(form, 'refresh');
  if (refresh !== true) return refresh;
  if (form.text('value') !== '') {
    throw new FieldError(V2Code.valueOnRefresh, 'A value was provided on a refresh');
  }
  if (form.text('ttl') === '') {
    throw new FieldError(V2Code.ttlRequiredOnRefresh, 'No TTL value set');
  }
  return true;
}
