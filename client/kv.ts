// Reads and writes keys.

import { isEtcdError } from '../lib/base/errors.ts';
import type { KeyValue } from '../lib/proto/gen/kv.ts';
import {
  type CompactionResponse,
  createRequestOp,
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
import {
  BINARY,
  BOOLEAN,
  BYTES,
  CODEC,
  check,
  checkOptions,
  FINITE,
  FUNCTION,
  OBJECT,
  POSITIVE,
  type Shape,
} from './arguments.ts';
import type { Caller } from './caller.ts';
import { type Codec, decodeValue, exactText, jsonCodec, jsonText } from './codec.ts';
import type { KeySpace } from './key-space.ts';
import { LeaderSearch } from './leader-search.ts';
import type { Leases } from './lease.ts';
import { LIST_PAGE_KEYS, RETRY_WAIT_MAX_MS } from './limits.ts';
import { type BytesLike, type CallOptions, mapped, reading, writing } from './method.ts';
import {
  compareValue,
  compareVersion,
  type DeleteOptions,
  deleteRequest,
  type GetOptions,
  type PutOptions,
  putRequest,
  rangeRequest,
  type TxnOptions,
  txnRequest,
} from './op.ts';
import { GET_OPTIONS, VALUE_OPTIONS } from './option-shapes.ts';
import { asBuffer } from './printable.ts';
import { rangePages } from './range-pages.ts';
import { despiteRateLimit, isRefusal } from './refusals.ts';
import { within } from './within.ts';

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

const USE_VALIDATE = 'is unknown; pass { validate: (parsed) => value }';
const IN_KEY_ORDER = 'does not apply to a scan, which reads a whole prefix in key order';
const SCAN_OPTIONS: Shape = {
  ...GET_OPTIONS,
  codec: CODEC,
  pageSize: POSITIVE,
  limit: IN_KEY_ORDER,
  rangeEnd: IN_KEY_ORDER,
  sortOrder: IN_KEY_ORDER,
  sortTarget: IN_KEY_ORDER,
  countOnly: IN_KEY_ORDER,
};

/** The options of a read that returns values instead of a response. */
export interface ReadOptions extends CallOptions, Pick<GetOptions, 'revision' | 'serializable'> {}

/** The options of a write outside a transaction. */
export interface WriteOptions extends CallOptions, PutOptions {
  /**
   * Deletes the key after this many seconds, using a new lease. The server's minimum is 2 s by
   * default.
   */
  readonly ttlSeconds?: number;
}

/** How `scan` reads. `timeoutMs` applies to each page. */
export interface ScanOptions<Value> extends ReadOptions, Pick<GetOptions, 'keysOnly'> {
  /** Decodes the values (default: UTF-8 text). */
  readonly codec?: Pick<Codec<Value>, 'decode'>;
  /** Keys in one request (default: 500). */
  readonly pageSize?: number;
}

/** One key of a `scan`. */
export interface Entry<Value> {
  /** The key as text. For a binary key, use `kv.key`. */
  readonly key: string;
  /** The decoded value. */
  readonly value: Value;
  /** The stored record: bytes, revisions and lease. */
  readonly kv: KeyValue;
}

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
  readonly #leases: Leases;

  constructor(caller: Caller, leases: Leases, space?: KeySpace) {
    this.#leases = leases;
    this.#methods = space === undefined ? METHODS : methodsIn(space);
    this.#caller = caller;
  }

  /**
   * The value of a key as text; undefined if the key does not exist.
   * @throws Error if the value is not UTF-8.
   * @example
   * ```ts
   * const greeting = await client.kv.getString('greeting');
   * ```
   */
  async getString(key: BytesLike, options: ReadOptions = {}): Promise<string | undefined> {
    checkOptions(options, VALUE_OPTIONS);
    const [kv] = (await this.get(key, options)).kvs;
    return kv && decodeValue(kv, exactText);
  }

  /**
   * The parsed value of a key; undefined if the key does not exist. `validate` returns the typed
   * value or throws; without it the type is not checked.
   * @throws Error if the value is not JSON, or `validate` throws.
   * @example
   * ```ts
   * const config = await client.kv.getJson('config', { validate: schema.parse });
   * ```
   */
  async getJson<Value = unknown>(
    key: BytesLike,
    options: ReadOptions & { readonly validate?: (parsed: unknown) => Value } = {},
  ): Promise<Value | undefined> {
    checkOptions(options, {
      ...VALUE_OPTIONS,
      validate: FUNCTION,
      codec: USE_VALIDATE,
      decode: USE_VALIDATE,
      parse: USE_VALIDATE,
    });
    const [kv] = (await this.get(key, options)).kvs;
    return kv && decodeValue(kv, jsonCodec(options.validate).decode);
  }

  /**
   * Stores a value as JSON. Throws as `put` does.
   * @example
   * ```ts
   * await client.kv.putJson('config', { port: 80 });
   * ```
   */
  async putJson(key: BytesLike, value: unknown, options: WriteOptions = {}): Promise<PutResponse> {
    return this.put(key, jsonText(value), options);
  }

  /**
   * Writes `value` if the key holds `expected`, or does not exist if that is undefined. Returns
   * whether it wrote. Throws as `put` does.
   * @example
   * ```ts
   * const won = await client.kv.compareAndSwap('state', 'idle', 'busy');
   * ```
   */
  async compareAndSwap(
    key: BytesLike,
    expected: BytesLike | undefined,
    value: BytesLike,
    options: WriteOptions = {},
  ): Promise<boolean> {
    if (expected !== undefined) check('expected', expected, BYTES);
    const compare = [
      expected === undefined ? compareVersion(key, '=', 0) : compareValue(key, '=', expected),
    ];
    const requestPut = putRequest(key, value, options);
    const { lease, call } = await this.#leaseFor(options);
    const success = [createRequestOp({ requestPut: { ...requestPut, lease } })];
    const { succeeded } = await this.txn({ compare, success }, call).catch((error: unknown) =>
      this.#failWrite(error, lease, options),
    );
    if (!succeeded && options.ttlSeconds) await this.#dropLease(lease, options);
    return succeeded;
  }

  /**
   * Every key under a prefix, in key order and at one revision. Holds one page in memory.
   * @throws EtcdError `compacted` if that revision is compacted meanwhile; Error for a bad value.
   * @example
   * ```ts
   * for await (const { key, value } of client.kv.scan('jobs/')) use(key, value);
   * ```
   */
  async *scan<Value = string>(
    prefix: BytesLike,
    options: ScanOptions<Value> = {},
  ): AsyncGenerator<Entry<Value>, void, undefined> {
    checkOptions(options, SCAN_OPTIONS);
    const { codec, pageSize, ...read } = options;
    const decode = (bytes: Uint8Array): Value =>
      codec ? codec.decode(bytes) : (exactText(bytes) as Value);
    for await (const { kvs } of rangePages(this, prefix, {
      ...read,
      limit: pageSize ?? LIST_PAGE_KEYS,
    })) {
      for (const kv of kvs) {
        yield { key: asBuffer(kv.key).toString(), value: decodeValue(kv, decode), kv };
      }
    }
  }

  /**
   * Reads a key or a range. A missing key is an empty `kvs`, not an error.
   * @throws EtcdError `compacted`, `futureRev`, `emptyKey`.
   * @example
   * ```ts
   * const { kvs } = await client.kv.get('jobs/', { prefix: true, limit: 10 });
   * ```
   */
  async get(key: BytesLike, options: GetOptions & CallOptions = {}): Promise<RangeResponse> {
    return this.#caller.unary(this.#methods.range, rangeRequest(key, options), options);
  }

  /** Like `get`, but takes a complete request message. */
  async range(request: RangeRequest, options: CallOptions = {}): Promise<RangeResponse> {
    check('request', request, OBJECT);
    check('request.key', request.key, BINARY);
    check('request.rangeEnd', request.rangeEnd, BINARY);
    return this.#caller.unary(this.#methods.range, request, options);
  }

  /**
   * Like `get`, but yields the response in parts, for ranges too large to hold in memory. All parts
   * are of one revision, and only the last has `header`, `more` and `count`. Requires etcd 3.7. A
   * failure after the first part ends the iteration and is not retried.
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
    const search = new LeaderSearch(this.#caller.pool, options, this.#caller.deadlineMs(options));
    for await (const part of this.#caller.responses(
      this.#methods.stream,
      request,
      options,
      search,
    )) {
      if (part.rangeResponse !== undefined) yield part.rangeResponse;
    }
  }

  /**
   * Creates or replaces a key.
   * @throws EtcdError `leaseNotFound`, `requestTooLarge`, `noSpace`, `emptyKey`.
   * @example
   * ```ts
   * await client.kv.put('a', '1', { ttlSeconds: 60 });
   * ```
   */
  async put(key: BytesLike, value: BytesLike, options: WriteOptions = {}): Promise<PutResponse> {
    const request = putRequest(key, value, options);
    if (!options.ttlSeconds) return this.#caller.unary(this.#methods.put, request, options);
    const { lease, call } = await this.#leaseFor(options);
    return this.#caller
      .unary(this.#methods.put, { ...request, lease }, call)
      .catch((error: unknown) => this.#failWrite(error, lease, options));
  }

  /**
   * Revokes the new lease only if the write certainly failed. After `noSpace` it may have applied.
   */
  async #failWrite(error: unknown, lease: bigint, options: WriteOptions): Promise<never> {
    const isUnused = isEtcdError(error) && isRefusal(error) && error.code !== 'noSpace';
    if (options.ttlSeconds && isUnused) await this.#dropLease(lease, options);
    throw error;
  }

  /** Under a rate limit it goes on in the background. If it fails, the lease expires. */
  async #dropLease(lease: bigint, { token }: CallOptions): Promise<void> {
    const call = token === undefined ? {} : { token };
    const revoked = despiteRateLimit(call, () => this.#leases.revoke(lease, call));
    await within(
      revoked.catch(() => undefined),
      undefined,
      RETRY_WAIT_MAX_MS,
    ).catch(() => undefined);
  }

  /**
   * The lease of a write, granted now for `ttlSeconds`, and the time that is left for the write.
   */
  async #leaseFor(options: WriteOptions): Promise<{ lease: bigint; call: CallOptions }> {
    if (!options.ttlSeconds) return { lease: options.lease ?? 0n, call: options };
    if (options.lease || options.ignoreLease) {
      throw new TypeError('options ttlSeconds, lease and ignoreLease are mutually exclusive');
    }
    const deadlineMs = this.#caller.deadlineMs(options);
    const { id } = await this.#leases.grant(options.ttlSeconds, { ...options, id: 0n });
    return { lease: id, call: { ...options, timeoutMs: deadlineMs - Date.now() } };
  }

  /**
   * Deletes a key or a range, and returns the number of deleted keys.
   * @throws EtcdError `emptyKey`.
   * @example
   * ```ts
   * const { deleted } = await client.kv.delete('jobs/', { prefix: true });
   * ```
   */
  async delete(
    key: BytesLike,
    options: DeleteOptions & CallOptions = {},
  ): Promise<DeleteRangeResponse> {
    return this.#caller.unary(this.#methods.delete, deleteRequest(key, options), options);
  }

  /**
   * Atomically runs `success` if every comparison holds, and `failure` otherwise.
   * @throws EtcdError `tooManyOps`, `duplicateKey`.
   * @example
   * ```ts
   * await client.kv.txn({ compare: [compareVersion('a', '=', 0)], success: [putOp('a', '1')] });
   * ```
   */
  async txn(txn: TxnOptions, options: CallOptions = {}): Promise<TxnResponse> {
    const request = txnRequest(txn);
    const repeatable = [...request.success, ...request.failure].every(onlyReads);
    return this.#caller.unary({ ...this.#methods.txn, repeatable }, request, options);
  }

  /**
   * Discards the history before `revision`. With `physical`, waits until it is removed from the
   * store.
   * @throws EtcdError `compacted`, `futureRev`.
   * @example
   * ```ts
   * await client.kv.compact(revision - 1000);
   * ```
   */
  async compact(
    revision: number,
    options: CallOptions & { readonly physical?: boolean } = {},
  ): Promise<CompactionResponse> {
    check('revision', revision, FINITE);
    checkOptions(options, { physical: BOOLEAN });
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
