// The builders for reads: `get(key)` and `getAll()`.
import { Builder } from './builder.ts';
import { choose } from './enum.ts';
import {
  type IRangeRequest,
  type IRangeResponse,
  type IRequestOp,
  type KVClient,
  SortOrder,
  SortTarget,
} from './gen/rpc.ts';
import type { KeyPrefix } from './key-prefix.ts';
import { type Rangable, rangeFields, toBuffer } from './range.ts';

/** The settings that all reads have. */
export abstract class RangeBuilder<Result> extends Builder<IRangeRequest, Result> {
  /** Reads as of a past revision; the read fails if that was compacted. */
  revision(revision: number | string): this {
    return this.set({ revision });
  }

  /** Lets the member answer from its own copy, which may be stale. */
  serializable(serializable: boolean): this {
    return this.set({ serializable });
  }

  /** Omits keys last modified before `revision`. */
  minModRevision(revision: number | string): this {
    return this.set({ min_mod_revision: revision });
  }

  /** Omits keys last modified after `revision`. */
  maxModRevision(revision: number | string): this {
    return this.set({ max_mod_revision: revision });
  }

  /** Omits keys created before `revision`. */
  minCreateRevision(revision: number | string): this {
    return this.set({ min_create_revision: revision });
  }

  /** Omits keys created after `revision`. */
  maxCreateRevision(revision: number | string): this {
    return this.set({ max_create_revision: revision });
  }

  async op(): Promise<IRequestOp> {
    return { request_range: this.build() };
  }
}

/** Reads one key; a missing key gives null: `await client.get('port').number()`. */
export class SingleRangeBuilder extends RangeBuilder<string | null> {
  readonly #kv: Pick<KVClient, 'range'>;

  constructor(kv: Pick<KVClient, 'range'>, namespace: KeyPrefix, key: string | Buffer) {
    super(namespace, { key: toBuffer(key), limit: 1 });
    this.#kv = kv;
  }

  /** The value as bytes. */
  async buffer(): Promise<Buffer | null> {
    const { kvs } = await this.exec();
    return kvs[0]?.value ?? null;
  }

  /** The value as text. */
  async string(encoding: BufferEncoding = 'utf8'): Promise<string | null> {
    return (await this.buffer())?.toString(encoding) ?? null;
  }

  /** The value as a number, or NaN. */
  async number(): Promise<number | null> {
    const text = await this.string();
    return text === null ? null : Number(text);
  }

  /** The value as JSON. Throws SyntaxError when it is not. */
  async json(): Promise<unknown> {
    return JSON.parse((await this.string()) ?? 'null');
  }

  /** Whether the key exists; its value is not fetched. */
  async exists(): Promise<boolean> {
    const { count } = await this.set({ keys_only: true }).exec();
    return count !== '0';
  }

  /** The whole response. As in etcd3, the key in it keeps the prefix of the namespace. */
  exec(): Promise<IRangeResponse> {
    return this.#kv.range(this.build(), this.callOptions);
  }

  protected createPromise(): Promise<string | null> {
    return this.string();
  }
}

/** Reads many keys: `await client.getAll().prefix('jobs/').limit(10).json()`. */
export class MultiRangeBuilder extends RangeBuilder<Record<string, string>> {
  readonly #kv: Pick<KVClient, 'range'>;

  constructor(kv: Pick<KVClient, 'range'>, namespace: KeyPrefix) {
    super(namespace, rangeFields({ prefix: '' }));
    this.#kv = kv;
  }

  /** Reads the keys that start with `prefix`. */
  prefix(prefix: string | Buffer): this {
    return this.inRange({ prefix });
  }

  /** Reads the keys of a range. */
  inRange(keys: Rangable): this {
    return this.set(rangeFields(keys));
  }

  /** Reads every key of the namespace. */
  all(): this {
    return this.prefix('');
  }

  /** Returns at most `count` keys; 0 and Infinity mean all. */
  limit(count: number): this {
    return this.set({ limit: Number.isFinite(Number(count)) ? count : 0 });
  }

  /** Orders the keys before the limit applies. Throws for an unknown target or order. */
  sort(target: keyof typeof SortTarget, order: keyof typeof SortOrder): this {
    const place = 'sort order in client.get().sort(...)';
    return this.set({
      sort_target: choose(SortTarget, target, place),
      sort_order: choose(SortOrder, order, place),
    });
  }

  /** The number of keys, regardless of the limit. */
  async count(): Promise<number> {
    const { count } = await this.set({ count_only: true }).exec();
    return Number(count);
  }

  /** The keys as bytes. */
  async keyBuffers(): Promise<Buffer[]> {
    const { kvs } = await this.set({ keys_only: true }).exec();
    return kvs.map(({ key }) => key);
  }

  /** The keys as text. */
  async keys(encoding: BufferEncoding = 'utf8'): Promise<string[]> {
    return (await this.keyBuffers()).map((key) => key.toString(encoding));
  }

  /** The values by key, as bytes. */
  buffers(): Promise<Record<string, Buffer>> {
    return this.#byKey((value) => value);
  }

  /** The values by key, as text. */
  strings(encoding: BufferEncoding = 'utf8'): Promise<Record<string, string>> {
    return this.#byKey((value) => value.toString(encoding));
  }

  /** The values by key, as numbers or NaN. */
  numbers(): Promise<Record<string, number>> {
    return this.#byKey((value) => Number(value.toString()));
  }

  /** The values by key, as JSON. Throws SyntaxError when one is not. */
  json(): Promise<Record<string, unknown>> {
    return this.#byKey((value) => JSON.parse(value.toString()));
  }

  /** The whole response, with keys relative to the namespace. */
  async exec(): Promise<IRangeResponse> {
    const response = await this.#kv.range(this.build(), this.callOptions);
    for (const kv of response.kvs) this.namespace.strip(kv);
    return response;
  }

  async #byKey<Value>(decode: (value: Buffer) => Value): Promise<Record<string, Value>> {
    const { kvs } = await this.exec();
    return Object.fromEntries(kvs.map(({ key, value }) => [key.toString(), decode(value)]));
  }

  protected createPromise(): Promise<Record<string, string>> {
    return this.strings();
  }
}
