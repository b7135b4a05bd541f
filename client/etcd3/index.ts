// The exports of `etcd-ts/etcd3`: every name of the npm package etcd3 1.1.2.

export { type IPermissionRequest, type IPermissionResult, Role, User } from './auth.ts';
export type { IOperation } from './builder.ts';
export type { ICallable, IDuplexStream, IRequestStream, IResponseStream } from './calls.ts';
export { Campaign } from './campaign.ts';
export { castGrpcError, castGrpcErrorMessage } from './cast-error.ts';
export { Election } from './election.ts';
export {
  ClientClosedError,
  ClientRuntimeError,
  EtcdAuthenticationFailedError,
  EtcdError,
  EtcdInvalidAuthTokenError,
  EtcdLeaseInvalidError,
  EtcdLockFailedError,
  EtcdPermissionDeniedError,
  EtcdRoleExistsError,
  EtcdRoleNotFoundError,
  EtcdRoleNotGrantedError,
  EtcdUserExistsError,
  EtcdUserNotFoundError,
  EtcdWatchStreamEnded,
  GRPCAbortedError,
  GRPCAlreadyExistsError,
  GRPCCancelledError,
  GRPCDataLossError,
  GRPCDeadlineExceededError,
  GRPCFailedPreconditionError,
  GRPCGenericError,
  GRPCInternalError,
  GRPCInvalidArgumentError,
  GRPCNotFoundError,
  GRPCNotImplementedError,
  GRPCOutOfRangeError,
  GRPCProtocolError,
  GRPCResourceExhastedError,
  GRPCUnauthenticatedError,
  GRPCUnavailableError,
  GRPCUnknownError,
  isRecoverableError,
  NotCampaigningError,
  RecoverableError,
  STMConflictError,
} from './errors.ts';
export { Etcd3 } from './etcd3.ts';
// biome-ignore lint/performance/noReExportAll: the generator decides what is in it.
export * from './gen/rpc.ts';
export { type ILeaseOptions, Lease, LeaseState } from './lease.ts';
export { Lock } from './lock.ts';
export { Namespace } from './namespace.ts';
export { ElectionObserver } from './observer.ts';
export type { CallOptionsFactory, IOptions } from './options.ts';
export { type Rangable, Range } from './range.ts';
export { MultiRangeBuilder, RangeBuilder, SingleRangeBuilder } from './reads.ts';
export { type ISTMOptions, SoftwareTransaction } from './stm.ts';
export { Isolation } from './stm-attempt.ts';
export { ComparatorBuilder, comparator, compareTarget } from './txn.ts';
export type * from './unused-types.ts';
export { WatchBuilder, Watcher } from './watch.ts';
export { DeleteBuilder, PutBuilder } from './writes.ts';
