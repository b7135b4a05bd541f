// Owns the one way an error becomes the status of a call.

import { EtcdError, type EtcdErrorCode, GrpcStatus, isEtcdError } from '../../lib/base/errors.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { DecodeError } from '../../lib/proto/reader.ts';
import type { GrpcCall, GrpcMethod, UnaryCall } from './grpc/types.ts';

/** Ends the call with an error of the table. */
export function failWith(call: GrpcCall, code: EtcdErrorCode): void {
  failCall(call, new EtcdError(code));
}

/**
 * Ends the call with whatever went wrong; what is not in the table is Unknown with its own text, as
 * in etcd.
 */
export function failCall(call: GrpcCall, error: unknown): void {
  if (isEtcdError(error)) {
    call.fail(error.status, error.message);
  } else if (error instanceof DecodeError) {
    call.fail(GrpcStatus.internal, `grpc: error unmarshalling request: ${error.message}`);
  } else {
    call.fail(GrpcStatus.unknown, messageOf(error));
  }
}

/**
 * etcd: Lock and Election ask the store as a client does, whose errors have their text and no code.
 * Limits and quotas, which etcd does not have, keep theirs.
 */
export function failAsClient(call: GrpcCall, error: unknown): void {
  const isOfEtcd =
    isEtcdError(error) && error.code !== 'limitExceeded' && error.code !== 'quotaExceeded';
  if (isOfEtcd) call.fail(GrpcStatus.unknown, error.message);
  else failCall(call, error);
}

/** etcd: an error as Go prints it, where one is told inside of a message. */
export function goStatusText({ status, message }: EtcdError): string {
  const [name = ''] = Object.entries(GrpcStatus).find(([, code]) => code === status) ?? [];
  return `rpc error: code = ${name.charAt(0).toUpperCase()}${name.slice(1)} desc = ${message}`;
}

/**
 * A handler for requests in which there is nothing to read. They are decoded all the same, because
 * bytes that are no message mean that the two sides do not speak of the same call.
 */
export function withEmptyRequest(
  decode: (message: Uint8Array) => unknown,
  handle: (call: UnaryCall) => void,
): GrpcMethod {
  return {
    kind: 'unary',
    handle: (call) => {
      try {
        decode(call.message);
        handle(call);
      } catch (error) {
        failCall(call, error);
      }
    },
  };
}
