// etcd3's error classes. Programs depend on their names, base classes and messages.

/** The property that marks errors after which another attempt may succeed. */
export const RecoverableError: unique symbol = Symbol('RecoverableError');

/** Whether another attempt may succeed. For fault policies: `handleWhen(isRecoverableError)`. */
export function isRecoverableError(error: Error): boolean {
  return RecoverableError in error;
}

/** The base of errors that stand for a gRPC status. */
export class GRPCGenericError extends Error {}

class GRPCRecoverableError extends GRPCGenericError {
  constructor(message?: string, options?: { cause?: unknown }) {
    super(message, options);
    Object.assign(this, { [RecoverableError]: true });
  }
}

/** Exported for compatibility; never thrown. */
export class GRPCProtocolError extends GRPCGenericError {}
/** The status CANCELLED; recoverable. */
export class GRPCCancelledError extends GRPCRecoverableError {}
/** The status UNKNOWN; recoverable. */
export class GRPCUnknownError extends GRPCRecoverableError {}
/** The status INVALID_ARGUMENT. */
export class GRPCInvalidArgumentError extends GRPCGenericError {}
/** The status DEADLINE_EXCEEDED; recoverable. */
export class GRPCDeadlineExceededError extends GRPCRecoverableError {}
/** The status NOT_FOUND. */
export class GRPCNotFoundError extends GRPCGenericError {}
/** The status ALREADY_EXISTS. */
export class GRPCAlreadyExistsError extends GRPCGenericError {}
/** The status RESOURCE_EXHAUSTED; recoverable. The spelling is that of etcd3. */
export class GRPCResourceExhastedError extends GRPCRecoverableError {}
/** The status FAILED_PRECONDITION. */
export class GRPCFailedPreconditionError extends GRPCGenericError {}
/** The status ABORTED; recoverable. */
export class GRPCAbortedError extends GRPCRecoverableError {}
/** The status OUT_OF_RANGE. */
export class GRPCOutOfRangeError extends GRPCGenericError {}
/** The status UNIMPLEMENTED. */
export class GRPCNotImplementedError extends GRPCGenericError {}
/** The status INTERNAL; recoverable. */
export class GRPCInternalError extends GRPCRecoverableError {}
/** The status UNAVAILABLE; recoverable. */
export class GRPCUnavailableError extends GRPCRecoverableError {}
/** The status DATA_LOSS. */
export class GRPCDataLossError extends GRPCGenericError {}
/** The status UNAUTHENTICATED. */
export class GRPCUnauthenticatedError extends GRPCGenericError {}

/** An error of etcd without a class of its own. */
export class EtcdError extends Error {}
/** A role of that name exists already. */
export class EtcdRoleExistsError extends Error {}
/** A user of that name exists already. */
export class EtcdUserExistsError extends Error {}
/** The user does not have the role. */
export class EtcdRoleNotGrantedError extends Error {}
/** No role has that name. */
export class EtcdRoleNotFoundError extends Error {}
/** No user has that name. */
export class EtcdUserNotFoundError extends Error {}
/** The user name or the password is wrong. */
export class EtcdAuthenticationFailedError extends Error {}
/** The user lacks a permission that the call needs. */
export class EtcdPermissionDeniedError extends Error {}
/** The server does not accept the token. */
export class EtcdInvalidAuthTokenError extends Error {}
/** Someone else holds the lock. */
export class EtcdLockFailedError extends Error {}
/** The campaign has resigned, or its key was deleted. */
export class NotCampaigningError extends Error {}
/** The client met a state that should be impossible. */
export class ClientRuntimeError extends Error {}

/** The lease no longer exists, or could not be renewed. */
export class EtcdLeaseInvalidError extends Error {
  constructor(leaseID: string) {
    super(`Lease ${leaseID} is expired or revoked`);
  }
}

/** A call was made after `close()`. */
export class ClientClosedError extends Error {
  constructor(service: string) {
    super(`Tried to call a ${service} method on etcd3, but the client was already closed`);
  }
}

/** The server closed the watch stream without an error. */
export class EtcdWatchStreamEnded extends Error {
  constructor() {
    super('The etcd watch stream was unexpectedly ended');
  }
}

/** Every attempt of a software transaction met a concurrent write. */
export class STMConflictError extends Error {
  constructor() {
    super('A conflict occurred executing the software transaction');
  }
}
