// The results of applying a command. They carry stored bytes unchanged, because a stored KeyValue
// is already in wire format.

import type { EtcdError } from '../../lib/base/errors.ts';
import type { AuthAnswer } from '../auth/types.ts';
import type { V2Outcome } from '../v2/store.ts';
import type { StreamedRows } from './streamed-rows.ts';

/** Encoded KeyValues: in memory, or still in the store. */
export type Rows = readonly Uint8Array[] | StreamedRows;

/** A range whose rows are all in memory. */
export interface LoadedRange extends RangeResult {
  readonly kvs: readonly Uint8Array[];
}

/** Rows of a range, ready for the wire. */
export interface RangeResult {
  readonly kind: 'range';
  /** Encoded KeyValues in the order asked for. */
  readonly kvs: Rows;
  /** True when a limit left keys out. */
  readonly more: boolean;
  /** Keys in the interval at that revision, whatever the limit and the filters. */
  readonly count: number;
  /** The store's revision when it was read. */
  readonly revision: number;
}

export interface PutResult {
  readonly kind: 'put';
  readonly revision: number;
  readonly prevKv: Uint8Array | StreamedRows | undefined;
}

export interface DeleteRangeResult {
  readonly kind: 'deleteRange';
  readonly revision: number;
  readonly deleted: number;
  readonly prevKvs: Rows;
}

export interface TxnResult {
  readonly kind: 'txn';
  readonly revision: number;
  readonly succeeded: boolean;
  readonly responses: readonly OpResult[];
}

/** An empty operation produces an empty entry in the response. */
export type OpResult = RangeResult | PutResult | DeleteRangeResult | TxnResult | { kind: 'empty' };

export interface CompactionResult {
  readonly kind: 'compaction';
  readonly revision: number;
}

export interface LeaseGrantResult {
  readonly kind: 'leaseGrant';
  readonly id: bigint;
  readonly ttlSeconds: number;
  readonly revision: number;
}

export interface LeaseRevokeResult {
  readonly kind: 'leaseRevoke';
  /** The deleted keys, ascending. */
  readonly keys: Pick<readonly Uint8Array[], 'length' | 'at'>;
  readonly revision: number;
}

export interface AlarmResult {
  readonly kind: 'alarm';
  readonly alarms: readonly { readonly memberId: bigint; readonly alarm: number }[];
  readonly revision: number;
}

/** The result of any request about users, roles or authentication. */
export interface AuthResult {
  readonly kind: 'auth';
  readonly answer: AuthAnswer;
  readonly revision: number;
}

/** The v2 API has its own errors, which are returned as results. */
export interface V2Result {
  readonly kind: 'v2';
  readonly outcome: V2Outcome;
}

/** The result of commands without a response: member attributes, versions, lease checkpoints. */
export interface DoneResult {
  readonly kind: 'done';
}

export type ApplyResult =
  | RangeResult
  | PutResult
  | DeleteRangeResult
  | TxnResult
  | CompactionResult
  | LeaseGrantResult
  | LeaseRevokeResult
  | AlarmResult
  | AuthResult
  | V2Result
  | DoneResult;

/**
 * A refusal is a normal outcome of applying: every member refuses alike and the state is unchanged.
 */
export type ApplyOutcome = ApplyResult | EtcdError;
