// Software transactional memory. A function reads one revision of the store, and its writes commit
// together if nothing that it read has changed. Otherwise it runs again. etcd:
// client/v3/concurrency/stm.go.
import type { Compare, RangeResponse } from '../../lib/proto/gen/rpc.ts';
import { CLIENT, CODEC, check, checkOptions, FUNCTION, oneOf } from '../arguments.ts';
import type { EtcdClient } from '../client.ts';
import type { Codec } from '../codec.ts';
import { toBytes } from '../key-range.ts';
import { compareMod, deleteOp, putOp } from '../op.ts';
import { WAIT_OPTIONS } from '../option-shapes.ts';
import type { WaitOptions } from '../queue-key.ts';
import { isCompaction } from '../watch.ts';

/** The store as one attempt of `transact` sees it. Writes are buffered until the commit. */
export interface Transaction<Value> {
  /** Undefined for a key that does not exist. Sees the writes of this transaction. */
  get(key: string): Promise<Value | undefined>;
  /** Writes the key when the transaction commits. */
  put(key: string, value: Value): void;
  /** Deletes the key when the transaction commits. */
  delete(key: string): void;
}

/** The codec and the isolation level of `transact`. */
export interface TransactOptions<Value> extends WaitOptions {
  readonly codec: Codec<Value>;
  /**
   * `serializable` runs again when a key that was read has changed; `serializable-snapshot` also
   * when a key that is written was put since the first read (default: serializable-snapshot).
   */
  readonly isolation?: 'serializable' | 'serializable-snapshot';
}

/**
 * Runs `apply` until it commits, and returns its last result; so `apply` must have no other
 * effects. When it throws, nothing is written. A commit that fails is not retried: it may have
 * taken effect. The server limits the number of keys (--max-txn-ops, default: 128).
 * @example
 * ```ts
 * await transact(client, { codec }, async (tx) => tx.put('n', ((await tx.get('n')) ?? 0) + 1));
 * ```
 */
export async function transact<Value, Result>(
  client: EtcdClient,
  options: TransactOptions<Value>,
  apply: (transaction: Transaction<Value>) => Result | Promise<Result>,
): Promise<Result> {
  check('client', client, CLIENT);
  checkOptions(options, {
    ...WAIT_OPTIONS,
    isolation: oneOf(['serializable', 'serializable-snapshot']),
  });
  check('options.codec', options.codec, CODEC);
  check('apply', apply, FUNCTION);
  for (;;) {
    const attempt = new Attempt(client, options);
    try {
      const result = await apply(attempt);
      if (await attempt.commit()) return result;
    } catch (error) {
      if (!attempt.isCompacted) throw error;
    }
  }
}

class Attempt<Value> implements Transaction<Value> {
  /** Its revision can no longer be read. */
  isCompacted = false;
  readonly #client: EtcdClient;
  readonly #options: TransactOptions<Value>;
  readonly #reads: Map<string, Promise<RangeResponse>> = new Map();
  /** Undefined stands for a deletion. */
  readonly #writes: Map<string, Uint8Array | undefined> = new Map();

  constructor(client: EtcdClient, options: TransactOptions<Value>) {
    this.#client = client;
    this.#options = options;
  }

  async get(key: string): Promise<Value | undefined> {
    const bytes = this.#writes.has(key) ? this.#writes.get(key) : await this.#stored(key);
    return bytes === undefined ? undefined : this.#options.codec.decode(bytes);
  }

  put(key: string, value: Value): void {
    this.#writes.set(key, toBytes(this.#options.codec.encode(value), 'value'));
  }

  delete(key: string): void {
    this.#writes.set(key, undefined);
  }

  /** False after a conflict. */
  async commit(): Promise<boolean> {
    // All reads were of one revision.
    if (this.#writes.size === 0) return true;
    const compare: Compare[] = [];
    for (const [key, read] of this.#reads) {
      compare.push(compareMod(key, '=', (await read).kvs[0]?.modRevision ?? 0));
    }
    const revision = await this.#revision();
    if (revision > 0 && this.#options.isolation !== 'serializable') {
      const unread = [...this.#writes.keys()].filter((key) => !this.#reads.has(key));
      compare.push(...unread.map((key) => compareMod(key, '<', revision + 1)));
    }
    const success = [...this.#writes].map(([key, bytes]) =>
      bytes === undefined ? deleteOp(key) : putOp(key, bytes),
    );
    return (await this.#client.kv.txn({ compare, success }, this.#options)).succeeded;
  }

  async #stored(key: string): Promise<Uint8Array | undefined> {
    const read = this.#reads.get(key) ?? this.#read(key);
    this.#reads.set(key, read);
    return (await read).kvs[0]?.value;
  }

  async #read(key: string): Promise<RangeResponse> {
    try {
      return await this.#client.kv.get(key, { ...this.#options, revision: await this.#revision() });
    } catch (error) {
      this.isCompacted ||= isCompaction(error);
      throw error;
    }
  }

  /** The revision of the first read, which concurrent reads wait for; 0 before any read. */
  async #revision(): Promise<number> {
    const [first] = this.#reads.values();
    return (await first)?.header?.revision ?? 0;
  }
}
