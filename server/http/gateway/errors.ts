// Converts gRPC errors to HTTP statuses and JSON bodies. Go: grpc-gateway's runtime/errors.go.

import { STATUS_CODES } from 'node:http';
import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { printString } from '../../../lib/proto/json/json-printer.ts';
import type { HttpResponse } from '../types.ts';

const HTTP_STATUS: Readonly<Record<GrpcStatusCode, number>> = {
  [GrpcStatus.ok]: 200,
  [GrpcStatus.canceled]: 499,
  [GrpcStatus.unknown]: 500,
  [GrpcStatus.invalidArgument]: 400,
  [GrpcStatus.deadlineExceeded]: 504,
  [GrpcStatus.notFound]: 404,
  [GrpcStatus.alreadyExists]: 409,
  [GrpcStatus.permissionDenied]: 403,
  [GrpcStatus.resourceExhausted]: 429,
  [GrpcStatus.failedPrecondition]: 400,
  [GrpcStatus.aborted]: 409,
  [GrpcStatus.outOfRange]: 400,
  [GrpcStatus.unimplemented]: 501,
  [GrpcStatus.internal]: 500,
  [GrpcStatus.unavailable]: 503,
  [GrpcStatus.dataLoss]: 500,
  [GrpcStatus.unauthenticated]: 401,
};

export const JSON_HEADERS: Readonly<Record<string, string>> = {
  'content-type': 'application/json',
};

/** The status of a failed call. */
export interface GatewayError {
  readonly status: GrpcStatusCode;
  readonly message: string;
}

/** `old` is how etcd up to 3.5 wrote them, for scripts that read `.error`. */
export type ErrorForm = 'new' | 'old';

export function httpStatusOf({ status }: GatewayError): number {
  return HTTP_STATUS[status];
}

/** The last line of a stream that failed. */
export function printErrorLine(error: GatewayError, form: ErrorForm): string {
  const { status, message } = error;
  const text = printString(message, true);
  if (form === 'new') return `{"error":{"code":${status},"message":${text}}}\n`;
  const httpStatus = httpStatusOf(error);
  const httpText = STATUS_CODES[httpStatus] ?? '';
  return `{"error":{"grpc_code":${status},"http_code":${httpStatus},"message":${text},"http_status":"${httpText}"}}\n`;
}

export function gatewayErrorResponse(error: GatewayError, form: ErrorForm): HttpResponse {
  const headers =
    error.status === GrpcStatus.unauthenticated
      ? { ...JSON_HEADERS, 'www-authenticate': error.message }
      : JSON_HEADERS;
  const text = printString(error.message);
  const oldField = form === 'old' ? `"error":${text},` : '';
  const body = `{${oldField}"code":${error.status},"message":${text}}`;
  return { status: httpStatusOf(error), headers, body };
}
