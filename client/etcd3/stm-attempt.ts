// One attempt of a software transaction. It replaces the KV service, records reads, buffers writes,
// and commits them with the comparisons that its isolation level needs. etcd:
// client/v3/concurrency/stm.go.
import type { CallOptions } from '@grpc/grpc-js';
import { enumOf } from './enum.ts';
import type {
  ICompare,
  IDeleteRangeRequest,
  IDeleteRangeResponse,
  IKeyValue,
  IPutRequest,
  IPutResponse,
  IRangeRequest,
  IRangeResponse,
  IRequestOp,
  KVClient,
} from './gen/rpc.ts';
import type { Keyed } from './key-prefix.ts';
import { isOpenEnd } from './range.ts';

/** What counts as a conflict in a software transaction. */
export const Isolation: Readonly<{
  /** As Serializable, and keys that are written must not have changed since the first read. */
  SerializableSnapshot: 0;
  /** As RepeatableReads, and all reads see the revision of the first. */
  Serializable: 1;
  /** Keys that were read must not have changed. */
  RepeatableReads: 2;
  /** Nothing conflicts. */
  ReadCommitted: 3;
}> = enumOf({ SerializableSnapshot: 0, Serializable: 1, RepeatableReads: 2, ReadCommitted: 3 });
/** An isolation level. */
export type Isolation = (typeof Isolation)[keyof typeof Isolation];

const EMPTY = Buffer.alloc(0);

export class Attempt {
  readonly #kv: KVClient;
  readonly #isolation: Isolation;
  readonly #options: CallOptions | undefined;
  /** By key in hex, the first read first. */
  readonly #reads = new Map<string, Promise<IRangeResponse>>();
  readonly #seen: { readonly key: Buffer; readonly response: IRangeResponse }[] = [];
  #writes: { readonly keys: Keyed; readonly op: IRequestOp }[] = [];

  constructor(kv: KVClient, isolation: Isolation, options: CallOptions | undefined) {
    this.#kv = kv;
    this.#isolation = isolation;
    this.#options = options;
  }

  get readsOneRevision(): boolean {
    return this.#isolation <= Isolation.Serializable;
  }

  async range(request: IRangeRequest): Promise<IRangeResponse> {
    reject('read', request, /revision$/);
    const { key = EMPTY } = request;
    const written = this.#writes.findLast(({ keys }) => covers(keys, key))?.op;
    const put = written?.request_put;
    if (written !== undefined && put?.ignore_value !== true) {
      // What is not committed has no header and no revisions.
      const kvs = put === undefined ? [] : [{ key, value: put.value ?? EMPTY }];
      return { kvs, more: false, count: String(kvs.length) } as IRangeResponse;
    }
    const name = key.toString('hex');
    const read = this.#reads.get(name) ?? this.#fetch(key);
    this.#reads.set(name, read);
    return read;
  }

  async put(request: IPutRequest): Promise<IPutResponse> {
    reject('put', request, /^(?:lease|prev_kv)$/);
    this.#hold(request, { request_put: request });
    return {} as IPutResponse;
  }

  async deleteRange(request: IDeleteRangeRequest): Promise<IDeleteRangeResponse> {
    reject('delete', request, /^prev_kv$/);
    this.#hold(request, { request_delete_range: request });
    const previous: IKeyValue[] = [];
    return { deleted: '1', prev_kvs: previous } as IDeleteRangeResponse;
  }

  /** False after a conflict. */
  async commit(): Promise<boolean> {
    const compare = [...this.#readGuards(), ...this.#writeGuards()];
    const success = this.#writes.map(({ op }) => op);
    const { succeeded } = await this.#kv.txn({ compare, success, failure: [] }, this.#options);
    return succeeded;
  }

  /** Always with the value: a later read of the key may want it. */
  async #fetch(key: Buffer): Promise<IRangeResponse> {
    const [first] = this.#reads.values();
    const revision = this.readsOneRevision ? (await first)?.header.revision : undefined;
    // Linearizable, since the next member in turn may not have reached that revision.
    const response = await this.#kv.range({ key, revision }, this.#options);
    this.#seen.push({ key, response });
    return response;
  }

  /** etcd rejects two writes of one key in a transaction, so the later one replaces the earlier. */
  #hold(keys: Keyed, op: IRequestOp): void {
    this.#writes = this.#writes.filter((old) => isRange(old.keys) || !covers(keys, old.keys.key));
    this.#writes.push({ keys, op });
  }

  #readGuards(): ICompare[] {
    if (this.#isolation === Isolation.ReadCommitted) return [];
    return this.#seen.map(({ key, response }) =>
      modified(key, 'Equal', response.kvs[0]?.mod_revision ?? 0),
    );
  }

  #writeGuards(): ICompare[] {
    const [first] = this.#seen;
    if (this.#isolation !== Isolation.SerializableSnapshot || first === undefined) return [];
    const hasFoundKeys = this.#seen.some(({ response }) => response.kvs.length > 0);
    if (hasFoundKeys && this.#writes.some(({ keys }) => isRange(keys))) {
      throw new Error('You cannot delete ranges in the SerializableSnapshot isolation level');
    }
    const bound = Number(first.response.header.revision) + 1;
    return this.#writes.map(({ keys }) => modified(keys.key, 'Less', bound));
  }
}

function modified(
  key: Keyed['key'],
  result: 'Equal' | 'Less',
  revision: string | number,
): ICompare {
  return { key, target: 'Mod', result, mod_revision: revision };
}

function isRange({ range_end: end = EMPTY }: Keyed): boolean {
  return end.length > 0;
}

function covers(
  { key: start = EMPTY, range_end: end = EMPTY }: Keyed,
  key: Buffer = EMPTY,
): boolean {
  if (end.length === 0) return start.equals(key);
  return start.compare(key) <= 0 && (isOpenEnd(end) || key.compare(end) < 0);
}

function reject(kind: string, request: object, unsupported: RegExp): void {
  for (const [name, value] of Object.entries(request)) {
    if (value === undefined || !unsupported.test(name)) continue;
    throw new Error(`"${name}" is not supported in ${kind} requests within STM transactions`);
  }
}
