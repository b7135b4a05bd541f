// Owns reading and writing keys.

import {
  type CompactionResponse,
  type DeleteRangeResponse,
  decodeCompactionResponse,
  decodeDeleteRangeResponse,
  decodePutResponse,
  decodeRangeResponse,
  decodeRangeStreamResponse,
  decodeTxnResponse,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  type PutResponse,
  type RangeRequest,
  type RangeResponse,
  type RequestOp,
  type TxnResponse,
} from '../lib/proto/gen/rpc.ts';
import type { Caller } from './caller.ts';
import type { KeySpace } from './key-space.ts';
import { type BytesLike, type CallOptions, mapped, reading, writing } from './method.ts';
import {
  type DeleteOptions,
  deleteRequest,
  type GetOptions,
  type PutOptions,
  putRequest,
  rangeRequest,
  type TxnOptions,
  txnRequest,
} from './op.ts';

const SERVICE = '/etcdserverpb.KV';
const RANGE = reading(`${SERVICE}/Range`, encodeRangeRequest, decodeRangeResponse);
const RANGE_STREAM = reading(
  `${SERVICE}/RangeStream`,
  encodeRangeRequest,
  decodeRangeStreamResponse,
);
const PUT = writing(`${SERVICE}/Put`, encodePutRequest, decodePutResponse);
const DELETE = writing(
  `${SERVICE}/DeleteRange`,
  encodeDeleteRangeRequest,
  decodeDeleteRangeResponse,
);
const TXN = writing(`${SERVICE}/Txn`, encodeTxnRequest, decodeTxnResponse);
const COMPACT = writing(`${SERVICE}/Compact`, encodeCompactionRequest, decodeCompactionResponse);

const METHODS = { range: RANGE, stream: RANGE_STREAM, put: PUT, delete: DELETE, txn: TXN };

/**
 * Reads and writes keys: `client.kv`. A write that fails may have taken effect.
 * @example
 * ```ts
 * await client.kv.put('a', '1');
 * ```
 */
export class Kv {
  readonly #methods: typeof METHODS;
  readonly #caller: Caller;

  constructor(caller: Caller, space?: KeySpace) {
    this.#methods = space === undefined ? METHODS : methodsIn(space);
    this.#caller = caller;
  }

  /**
   * Reads a key or a range. A missing key is an empty `kvs`, not an error.
   * @throws EtcdError `compacted`, `futureRev`, `emptyKey`.
   * @example
   * ```ts
   * const { kvs } = await client.kv.get('jobs/', { prefix: true, limit: 10 });
   * ```
   */
  get(key: BytesLike, options: GetOptions & CallOptions = {}): Promise<RangeResponse> {
    return this.range(rangeRequest(key, options), options);
  }

  /** As get, for a request made elsewhere. */
  range(request: RangeRequest, options: CallOptions = {}): Promise<RangeResponse> {
    return this.#caller.unary(this.#methods.range, request, options);
  }

  /**
   * The same answer in parts, for ranges too large to be held at once; the last part alone has
   * header, more and count. Needs etcd 3.7. The revision is fixed by the first part. A later
   * failure ends the iteration: parts are not asked for again.
   * @example
   * ```ts
   * for await (const { kvs } of client.kv.getStream('jobs/', { prefix: true })) use(kvs);
   * ```
   */
  async *getStream(
    key: BytesLike,
    options: GetOptions & CallOptions = {},
  ): AsyncGenerator<RangeResponse, void, undefined> {
    const request = rangeRequest(key, options);
    for await (const part of this.#caller.responses(this.#methods.stream, request, options)) {
      if (part.rangeResponse !== undefined) yield part.rangeResponse;
    }
  }

  /**
   * Creates or replaces a key.
   * @throws EtcdError `leaseNotFound`, `requestTooLarge`, `noSpace`, `emptyKey`.
   * @example
   * ```ts
   * await client.kv.put('a', '1', { lease: session.leaseId });
   * ```
   */
  put(
    key: BytesLike,
    value: BytesLike,
    options: PutOptions & CallOptions = {},
  ): Promise<PutResponse> {
    return this.#caller.unary(this.#methods.put, putRequest(key, value, options), options);
  }

  /**
   * Deletes a key or a range, and returns the number of deleted keys.
   * @throws EtcdError `emptyKey`.
   * @example
   * ```ts
   * const { deleted } = await client.kv.delete('jobs/', { prefix: true });
   * ```
   */
  delete(key: BytesLike, options: DeleteOptions & CallOptions = {}): Promise<DeleteRangeResponse> {
    return this.#caller.unary(this.#methods.delete, deleteRequest(key, options), options);
  }

  /**
   * All of `success` when every comparison holds, all of `failure` otherwise, at one revision.
   * @throws EtcdError `tooManyOps`, `duplicateKey`.
   * @example
   * ```ts
   * await client.kv.txn({ compare: [compareVersion('a', '=', 0)], success: [putOp('a', '1')] });
   * ```
   */
  txn(txn: TxnOptions, options: CallOptions = {}): Promise<TxnResponse> {
    const request = txnRequest(txn);
    const repeatable = [...request.success, ...request.failure].every(onlyReads);
    return this.#caller.unary({ ...this.#methods.txn, repeatable }, request, options);
  }

  /**
   * Forgets what was before `revision`. `physical` waits until the space is free.
   * @throws EtcdError `compacted`, `futureRev`.
   * @example
   * ```ts
   * await client.kv.compact(revision - 1000);
   * ```
   */
  compact(
    revision: number,
    options: CallOptions & { readonly physical?: boolean } = {},
  ): Promise<CompactionResponse> {
    const request = { revision, physical: options.physical ?? false };
    return this.#caller.unary(COMPACT, request, options);
  }
}

function onlyReads(op: RequestOp): boolean {
  return op.requestRange !== undefined;
}

function methodsIn(space: KeySpace): typeof METHODS {
  const read = space.read.bind(space);
  return {
    range: mapped(RANGE, read, space.rangeResponse.bind(space)),
    stream: mapped(RANGE_STREAM, read, ({ rangeResponse }) => ({
      rangeResponse: rangeResponse && space.rangeResponse(rangeResponse),
    })),
    put: mapped(PUT, space.put.bind(space), space.putResponse.bind(space)),
    delete: mapped(DELETE, space.delete.bind(space), space.deleteResponse.bind(space)),
    txn: mapped(TXN, space.txn.bind(space), space.txnResponse.bind(space)),
  };
}
