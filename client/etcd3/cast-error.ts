// Maps failures of our client, of gRPC and of the server to etcd3's error classes.
import { status } from '@grpc/grpc-js';
import { type EtcdErrorCode, isEtcdError } from '../../lib/base/errors.ts';
import { ClientError, maybeQuotedError } from '../client-error.ts';
import * as errors from './errors.ts';

type ErrorClass = new (message: string, options: ErrorOptions) => Error;

const BY_CODE: Partial<Record<EtcdErrorCode, ErrorClass>> = {
  roleAlreadyExist: errors.EtcdRoleExistsError,
  userAlreadyExist: errors.EtcdUserExistsError,
  roleNotGranted: errors.EtcdRoleNotGrantedError,
  roleNotFound: errors.EtcdRoleNotFoundError,
  userNotFound: errors.EtcdUserNotFoundError,
  authFailed: errors.EtcdAuthenticationFailedError,
  permissionDenied: errors.EtcdPermissionDeniedError,
  invalidAuthToken: errors.EtcdInvalidAuthTokenError,
  leaseNotFound: errors.EtcdLeaseInvalidError,
};

const BY_STATUS: Readonly<Record<number, ErrorClass>> = {
  [status.CANCELLED]: errors.GRPCCancelledError,
  [status.UNKNOWN]: errors.GRPCUnknownError,
  [status.INVALID_ARGUMENT]: errors.GRPCInvalidArgumentError,
  [status.DEADLINE_EXCEEDED]: errors.GRPCDeadlineExceededError,
  [status.NOT_FOUND]: errors.GRPCNotFoundError,
  [status.ALREADY_EXISTS]: errors.GRPCAlreadyExistsError,
  [status.RESOURCE_EXHAUSTED]: errors.GRPCResourceExhastedError,
  [status.FAILED_PRECONDITION]: errors.GRPCFailedPreconditionError,
  [status.ABORTED]: errors.GRPCAbortedError,
  [status.OUT_OF_RANGE]: errors.GRPCOutOfRangeError,
  [status.UNIMPLEMENTED]: errors.GRPCNotImplementedError,
  [status.INTERNAL]: errors.GRPCInternalError,
  [status.UNAVAILABLE]: errors.GRPCUnavailableError,
  [status.DATA_LOSS]: errors.GRPCDataLossError,
  [status.UNAUTHENTICATED]: errors.GRPCUnauthenticatedError,
  [status.PERMISSION_DENIED]: errors.EtcdPermissionDeniedError,
};

/** The typed error for a message that quotes etcd; EtcdError when there is none. */
export function castGrpcErrorMessage(message: string): Error {
  return new (classOfText(message) ?? errors.EtcdError)(message, {});
}

/** The typed error for the failure of a call or a raw stream. Typed errors pass unchanged. */
export function castGrpcError(error: unknown): Error {
  if (isEtcdError(error) || error instanceof ClientError) {
    return typed(`${error.status} ${status[error.status]}: ${error.message}`, error.status, error);
  }
  if (!(error instanceof Error)) return new errors.GRPCGenericError(String(error));
  if (error.constructor !== Error) return error;
  return typed(error.message, Number(Reflect.get(error, 'code')), error);
}

function typed(message: string, code: number, cause: Error): Error {
  const fallback = message.includes('etcdserver:') ? errors.EtcdError : errors.GRPCGenericError;
  return new (classOfText(message) ?? BY_STATUS[code] ?? fallback)(message, { cause });
}

function classOfText(message: string): ErrorClass | undefined {
  const quoted = maybeQuotedError(message);
  return quoted === undefined ? undefined : BY_CODE[quoted.code];
}
