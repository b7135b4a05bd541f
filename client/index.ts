// The public API of the package: `import { EtcdClient } from 'etcd-ts'`. These names are stable;
// anything else may change in any release.

export {
  EtcdError,
  type EtcdErrorCode,
  GrpcStatus,
  type GrpcStatusCode,
} from '../lib/base/errors.ts';
export { type ClientOptions, EtcdClient } from './client.ts';
export { type CallFailure, ClientError } from './client-error.ts';
export { type Codec, jsonCodec, textCodec } from './codec.ts';
export { type CallTrace, type ConnectionEvent, callChannel } from './diagnostics.ts';
export type { DialFailure, DialFailureKind } from './dial-failure.ts';
export { Election, type LeaderKey, type Leading } from './election.ts';
export type { LeaseKeeper, LeasePromise } from './keep-alive.ts';
export type { KeyRangeOptions } from './key-range.ts';
export type { Entry, ReadOptions, ScanOptions, WriteOptions } from './kv.ts';
export { Mutex } from './lock.ts';
export type { BytesLike, CallOptions } from './method.ts';
export {
  type CompareSign,
  compareCreate,
  compareLease,
  compareMod,
  compareRange,
  compareValue,
  compareVersion,
  type DeleteOptions,
  deleteOp,
  type GetOptions,
  getOp,
  type PutOptions,
  putOp,
  type TxnOptions,
  txnOp,
} from './op.ts';
export type { TimedWaitOptions, WaitOptions } from './queue-key.ts';
export { Barrier, DoubleBarrier } from './recipes/barrier.ts';
export type { Indexes } from './recipes/indexed-map.ts';
export { Informer, type InformerOptions } from './recipes/informer.ts';
export { Queue } from './recipes/queue.ts';
export { type RateLimit, RateLimiter } from './recipes/rate-limiter.ts';
export { type HeldLock, ReadWriteLock } from './recipes/read-write-lock.ts';
export { type RegisterOptions, type Registration, register } from './recipes/registration.ts';
export { type RunForLeaderOptions, runForLeader } from './recipes/run-for-leader.ts';
export { type Transaction, type TransactOptions, transact } from './recipes/stm.ts';
export { type WatchValueOptions, watchValue } from './recipes/watch-value.ts';
export { Session, type SessionOptions } from './session.ts';
export type { TenantLimits, TenantOptions, TenantQuota, Tenants } from './tenants.ts';
export { readTlsFiles, type TlsFiles, type TlsOptions, type TlsSource } from './tls.ts';
export type { Credentials } from './token.ts';
export type {
  HotKeysOptions,
  KeyBytesOptions,
  PrefixSizesOptions,
  Top,
  TopClientsOptions,
  TopHistoryOptions,
  TopOptions,
} from './top.ts';
export { isCompaction, WatchCanceledError, type Watcher, type WatchOptions } from './watch.ts';
