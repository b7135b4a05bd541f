// Responses shared by several v2 routes, byte for byte as etcd writes them.

import { goJsonString } from '../../../lib/base/json.ts';
import { statusOfCode, type V2Refusal } from '../../v2/errors.ts';
import { refusalJson } from '../../v2/event-json.ts';
import { errorResponse } from '../responses.ts';
import type { HttpResponse } from '../types.ts';

/** Like Go's http.Error, with the methods that are allowed. */
export function notAllowed(methods: readonly string[]): HttpResponse {
  const response = errorResponse(405, 'Method Not Allowed');
  return { ...response, headers: { ...response.headers, Allow: methods.join(',') } };
}

/** A JSON text and a line feed. */
export function jsonResponse(status: number, json: string): HttpResponse {
  return { status, headers: { 'Content-Type': 'application/json' }, body: `${json}\n` };
}

/** The form of errors outside of /v2/keys. */
export function messageResponse(status: number, message: string): HttpResponse {
  return {
    status,
    headers: { 'Content-Type': 'application/json' },
    body: `{"message":${goJsonString(message)}}`,
  };
}

/** The response for a store error. */
export function refusalResponse(refusal: V2Refusal, clusterId: string): HttpResponse {
  return {
    status: statusOfCode(refusal.code),
    headers: {
      'Content-Type': 'application/json',
      'X-Etcd-Cluster-Id': clusterId,
      'X-Etcd-Index': String(refusal.index),
    },
    body: refusalJson(refusal),
  };
}

/** The response to any unauthorized request. It reveals no details. */
export const NO_ACCESS: HttpResponse = messageResponse(401, 'Insufficient credentials');
