// The builders for writes: `put(key)` and `delete()`.
import { Builder } from './builder.ts';
import type {
  IDeleteRangeRequest,
  IDeleteRangeResponse,
  IKeyValue,
  IPutRequest,
  IPutResponse,
  IRequestOp,
  IResponseHeader,
  KVClient,
} from './gen/rpc.ts';
import type { KeyPrefix } from './key-prefix.ts';
import { type Rangable, type Range, rangeFields, toBuffer } from './range.ts';

/** Writes one key: `await client.put('port').value(8080)`. */
export class PutBuilder extends Builder<IPutRequest, IPutResponse> {
  readonly #kv: Pick<KVClient, 'put'>;
  #lease: number | string | Promise<string | number> | undefined;

  constructor(kv: Pick<KVClient, 'put'>, namespace: KeyPrefix, key: string | Buffer) {
    super(namespace, { key: toBuffer(key) });
    this.#kv = kv;
  }

  /** Sets the value; a number is stored as its text. */
  value(value: string | Buffer | number): this {
    return this.set({ value: toBuffer(value) });
  }

  /** Attaches the key to a lease. The put fails with EtcdLeaseInvalidError if that is gone. */
  lease(id: number | string | Promise<string | number>): this {
    this.#lease = id;
    return this;
  }

  /** Keeps the current lease of the key, which must exist. */
  ignoreLease(): this {
    return this.set({ ignore_lease: true });
  }

  /** Writes, and returns what was replaced; only `header` when the key is new. */
  async getPrevious(): Promise<IKeyValue & { header: IResponseHeader }> {
    const { prev_kv, header } = await this.set({ prev_kv: true }).exec();
    return { ...prev_kv, header };
  }

  /** Writes a new revision with the current value of the key, which must exist. */
  touch(): Promise<IPutResponse> {
    return this.set({ value: undefined, ignore_value: true }).exec();
  }

  /** Sends the request. */
  async exec(): Promise<IPutResponse> {
    return this.#kv.put(await this.#withLease(), this.callOptions);
  }

  async op(): Promise<IRequestOp> {
    return { request_put: await this.#withLease() };
  }

  async #withLease(): Promise<IPutRequest> {
    const lease = await this.#lease;
    return lease ? { ...this.build(), lease } : this.build();
  }

  protected createPromise(): Promise<IPutResponse> {
    return this.exec();
  }
}

/** Deletes keys: `await client.delete().prefix('jobs/')`. */
export class DeleteBuilder extends Builder<IDeleteRangeRequest, IDeleteRangeResponse> {
  readonly #kv: Pick<KVClient, 'deleteRange'>;

  constructor(kv: Pick<KVClient, 'deleteRange'>, namespace: KeyPrefix) {
    super(namespace, {});
    this.#kv = kv;
  }

  /** Deletes one key. */
  key(key: string | Buffer): this {
    return this.set({ key: toBuffer(key), range_end: undefined });
  }

  /** Deletes the keys that start with `prefix`. */
  prefix(prefix: string | Buffer): this {
    return this.inRange({ prefix });
  }

  /** Deletes the keys of a range. */
  inRange(keys: Rangable): this {
    return this.set(rangeFields(keys));
  }

  /** Deletes every key of the namespace. */
  all(): this {
    return this.prefix('');
  }

  /** The same as `inRange`. */
  range(range: Range): this {
    return this.inRange(range);
  }

  /** Deletes, and returns what was deleted. */
  async getPrevious(): Promise<IKeyValue[]> {
    return (await this.set({ prev_kv: true }).exec()).prev_kvs;
  }

  /** Sends the request. */
  exec(): Promise<IDeleteRangeResponse> {
    return this.#kv.deleteRange(this.build(), this.callOptions);
  }

  async op(): Promise<IRequestOp> {
    return { request_delete_range: this.build() };
  }

  protected createPromise(): Promise<IDeleteRangeResponse> {
    return this.exec();
  }
}
