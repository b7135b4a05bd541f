// Converts errors to gRPC statuses.

import { EtcdError, type EtcdErrorCode, GrpcStatus, isEtcdError } from '../../lib/base/errors.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { DecodeError } from '../../lib/proto/reader.ts';
import type { GrpcCall, GrpcMethod, UnaryCall, UnaryMethod } from './grpc/types.ts';

type Fail = (call: GrpcCall, error: unknown) => void;

/** Fails the call with an error from the error table. */
export function failWith(call: GrpcCall, code: EtcdErrorCode): void {
  failCall(call, new EtcdError(code));
}

/**
 * Fails the call with any error. As in etcd, an unrecognized one becomes Unknown with its own text.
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
 * etcd: Lock and Election use an internal client, so their errors keep the text but lose the code.
 * Limit and quota errors, which etcd lacks, keep both.
 */
export function failAsClient(call: GrpcCall, error: unknown): void {
  const isOfEtcd =
    isEtcdError(error) && error.code !== 'limitExceeded' && error.code !== 'quotaExceeded';
  if (isOfEtcd) call.fail(GrpcStatus.unknown, error.message);
  else failCall(call, error);
}

/** etcd: formats an error as Go does when it is embedded in a message. */
export function goStatusText({ status, message }: EtcdError): string {
  const [name = ''] = Object.entries(GrpcStatus).find(([, code]) => code === status) ?? [];
  return `rpc error: code = ${name.charAt(0).toUpperCase()}${name.slice(1)} desc = ${message}`;
}

/** A unary method whose call fails with the error that `handle` throws. */
export function unary(handle: (call: UnaryCall) => void, fail: Fail = failCall): UnaryMethod {
  return { kind: 'unary', handle: (call) => attempt(call, handle, fail) };
}

/** Runs `act`, and fails the call if it throws. */
export function attempt(
  call: UnaryCall,
  act: (call: UnaryCall) => void,
  fail: Fail = failCall,
): void {
  try {
    act(call);
  } catch (error) {
    fail(call, error);
  }
}

/**
 * Wraps the handler of a request without fields. It is still decoded, because malformed bytes
 * indicate a protocol mismatch.
 */
export function withEmptyRequest(
  decode: (message: Uint8Array) => unknown,
  handle: (call: UnaryCall) => void,
): GrpcMethod {
  return unary((call) => {
    decode(call.message);
    handle(call);
  });
}
