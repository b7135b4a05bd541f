// Builds key requests, and the operations and comparisons of transactions.
import { EMPTY_BYTES } from '../lib/base/bytes.ts';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  createCompare,
  createDeleteRangeRequest,
  createPutRequest,
  createRangeRequest,
  createRequestOp,
  createTxnRequest,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from '../lib/proto/gen/rpc.ts';
import { check, checkOptions, ID, INTEGER, oneOf } from './arguments.ts';
import { type KeyRangeOptions, keyRange, toBytes } from './key-range.ts';
import type { BytesLike } from './method.ts';
import {
  COMPARISON,
  DELETE_OPTIONS,
  GET_OPTIONS,
  PUT_OP_OPTIONS,
  PUT_OPTIONS,
  RANGE_OPTIONS,
  TXN_OPTIONS,
} from './option-shapes.ts';

/** Which keys a read returns, at which revision and in which order. */
export interface GetOptions extends KeyRangeOptions {
  /** The maximum number of keys to return; 0 for all. */
  readonly limit?: number;
  /** Reads the store as of this revision; 0 for the latest. */
  readonly revision?: number;
  /** The direction of the sort (default: none, which ascends). */
  readonly sortOrder?: keyof typeof SortOrder;
  /** The field to sort by (default: key). */
  readonly sortTarget?: keyof typeof SortTarget;
  /** Lets one member answer from its own state, which may be stale. */
  readonly serializable?: boolean;
  /** Leaves out the values. */
  readonly keysOnly?: boolean;
  /** Returns `count` and no keys. */
  readonly countOnly?: boolean;
  /** Only keys last written at or after this revision. */
  readonly minModRevision?: number;
  /** Only keys last written at or before this revision; 0 for no bound. */
  readonly maxModRevision?: number;
  /** Only keys created at or after this revision. */
  readonly minCreateRevision?: number;
  /** Only keys created at or before this revision; 0 for no bound. */
  readonly maxCreateRevision?: number;
}

/** The lease of a put, and whether it returns the previous value (`prevKv`). */
export interface PutOptions {
  /** The key is deleted when this lease expires or is revoked. */
  readonly lease?: bigint;
  readonly prevKv?: boolean;
  /** Keeps the value and changes the lease only. */
  readonly ignoreValue?: boolean;
  /** Keeps the lease and changes the value only. */
  readonly ignoreLease?: boolean;
}

/** The range of a delete, and whether it returns the deleted values (`prevKv`). */
export interface DeleteOptions extends KeyRangeOptions {
  readonly prevKv?: boolean;
}

/** A transaction: `success` runs if all of `compare` hold, `failure` otherwise. */
export interface TxnOptions {
  readonly compare?: readonly Compare[];
  readonly success?: readonly RequestOp[];
  readonly failure?: readonly RequestOp[];
}

/** The operator of a comparison; the stored side is on the left. */
export type CompareSign = '=' | '!=' | '>' | '<';

const RESULTS: Readonly<Record<CompareSign, number>> = {
  '=': CompareResult.equal,
  '!=': CompareResult.notEqual,
  '>': CompareResult.greater,
  '<': CompareResult.less,
};

const SIGN = oneOf(Object.keys(RESULTS));

export function rangeRequest(key: BytesLike, options: GetOptions = {}): RangeRequest {
  checkOptions(options, GET_OPTIONS);
  const sortTarget = SortTarget[options.sortTarget ?? 'key'];
  const sortOrder = SortOrder[options.sortOrder ?? 'none'];
  return createRangeRequest({
    ...keyRange(key, options),
    limit: options.limit ?? 0,
    revision: options.revision ?? 0,
    // etcd: clientv3 WithSort. Ascending key order needs no sort.
    sortOrder: sortTarget === SortTarget.key && sortOrder === SortOrder.ascend ? 0 : sortOrder,
    sortTarget,
    serializable: options.serializable ?? false,
    keysOnly: options.keysOnly ?? false,
    countOnly: options.countOnly ?? false,
    minModRevision: options.minModRevision ?? 0,
    maxModRevision: options.maxModRevision ?? 0,
    minCreateRevision: options.minCreateRevision ?? 0,
    maxCreateRevision: options.maxCreateRevision ?? 0,
  });
}

export function putRequest(key: BytesLike, value: BytesLike, options: PutOptions = {}): PutRequest {
  checkOptions(options, PUT_OPTIONS);
  return createPutRequest({
    key: toBytes(key),
    value: options.ignoreValue === true ? EMPTY_BYTES : toBytes(value, 'value'),
    lease: options.lease ?? 0n,
    prevKv: options.prevKv ?? false,
    ignoreValue: options.ignoreValue ?? false,
    ignoreLease: options.ignoreLease ?? false,
  });
}

export function deleteRequest(key: BytesLike, options: DeleteOptions = {}): DeleteRangeRequest {
  checkOptions(options, DELETE_OPTIONS);
  return createDeleteRangeRequest({ ...keyRange(key, options), prevKv: options.prevKv ?? false });
}

export function txnRequest(options: TxnOptions): TxnRequest {
  checkOptions(options, TXN_OPTIONS, 'txn');
  return createTxnRequest({
    compare: options.compare ?? [],
    success: options.success ?? [],
    failure: options.failure ?? [],
  });
}

/**
 * A read in a transaction.
 * @example
 * ```ts
 * await client.kv.txn({ success: [getOp('a'), getOp('b')] });
 * ```
 */
export function getOp(key: BytesLike, options: GetOptions = {}): RequestOp {
  return createRequestOp({ requestRange: rangeRequest(key, options) });
}

/**
 * A put in a transaction.
 * @example
 * ```ts
 * await client.kv.txn({ success: [putOp('a', '1'), putOp('b', '2')] });
 * ```
 */
export function putOp(key: BytesLike, value: BytesLike, options: PutOptions = {}): RequestOp {
  checkOptions(options, PUT_OP_OPTIONS);
  return createRequestOp({ requestPut: putRequest(key, value, options) });
}

/**
 * A delete in a transaction.
 * @example
 * ```ts
 * await client.kv.txn({ success: [deleteOp('old'), putOp('new', '1')] });
 * ```
 */
export function deleteOp(key: BytesLike, options: DeleteOptions = {}): RequestOp {
  return createRequestOp({ requestDeleteRange: deleteRequest(key, options) });
}

/**
 * A transaction in a transaction.
 * @example
 * ```ts
 * txnOp({ compare: [compareVersion('a', '=', 0)], success: [putOp('a', '1')] });
 * ```
 */
export function txnOp(options: TxnOptions): RequestOp {
  return createRequestOp({ requestTxn: txnRequest(options) });
}

/**
 * Compares the number of writes since the key was created; 0 for a missing key.
 * @example
 * ```ts
 * const exists = compareVersion('a', '>', 0);
 * ```
 */
export function compareVersion(
  key: BytesLike,
  sign: CompareSign,
  version: number | undefined,
): Compare {
  return comparison(key, sign, {
    target: CompareTarget.version,
    version: operand('version', version),
  });
}

/**
 * Compares the revision at which the key was created; 0 for a missing key.
 * @example
 * ```ts
 * const isMissing = compareCreate('a', '=', 0);
 * ```
 */
export function compareCreate(
  key: BytesLike,
  sign: CompareSign,
  createRevision: number | undefined,
): Compare {
  return comparison(key, sign, {
    target: CompareTarget.create,
    createRevision: operand('createRevision', createRevision),
  });
}

/**
 * Compares the revision of the last write; 0 for a missing key.
 * @example
 * ```ts
 * const isUnchanged = compareMod('a', '=', kv.modRevision);
 * ```
 */
export function compareMod(
  key: BytesLike,
  sign: CompareSign,
  modRevision: number | undefined,
): Compare {
  return comparison(key, sign, {
    target: CompareTarget.mod,
    modRevision: operand('modRevision', modRevision),
  });
}

/**
 * Compares the value. False for a missing key, whatever the operator.
 * @example
 * ```ts
 * const isIdle = compareValue('state', '=', 'idle');
 * ```
 */
export function compareValue(key: BytesLike, sign: CompareSign, value: BytesLike): Compare {
  return comparison(key, sign, { target: CompareTarget.value, value: toBytes(value, 'value') });
}

/**
 * Compares the ID of the key's lease; 0n for none.
 * @example
 * ```ts
 * const isMine = compareLease('a', '=', session.leaseId);
 * ```
 */
export function compareLease(
  key: BytesLike,
  sign: CompareSign,
  lease: bigint | undefined,
): Compare {
  check('lease', lease ?? 0n, ID);
  return comparison(key, sign, { target: CompareTarget.lease, lease: lease ?? 0n });
}

/**
 * Extends a comparison to every key of a range.
 * @example
 * ```ts
 * const isEmpty = compareRange(compareVersion('jobs/', '=', 0), { prefix: true });
 * ```
 */
export function compareRange(compare: Compare, options: KeyRangeOptions): Compare {
  check('compare', compare, COMPARISON);
  checkOptions(options, RANGE_OPTIONS);
  return { ...compare, ...keyRange(compare.key, options) };
}

function comparison(key: BytesLike, sign: CompareSign, rest: Partial<Compare>): Compare {
  check('sign', sign, SIGN);
  return createCompare({ key: toBytes(key), result: RESULTS[sign], ...rest });
}

/** `kvs[0]?.modRevision` is undefined for a missing key, which etcd compares as 0. */
function operand(name: string, value: number | undefined): number {
  if (value !== Infinity) check(name, value ?? 0, INTEGER);
  return value ?? 0;
}
